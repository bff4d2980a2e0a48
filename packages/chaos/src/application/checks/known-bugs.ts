// Bugs of client libraries, which a finding names as such; and the findings that the user has accepted.

import type { ApplicationEvidence } from '../facts/evidence.ts'
import type { ApplicationHistory } from '../tap/application-history.ts'
import type { ApplicationFinding } from './finding.ts'

interface KnownBug {
  readonly name: string
  /** In the id of a client, or in the name that it gives its software. */
  readonly library: RegExp
  readonly checks: readonly string[]
  /** In a step of the story. */
  readonly cause: RegExp
  readonly remedy: string
}

export const KNOWN_BUGS: readonly KnownBug[] = [
  {
    name: 'librdkafka-offset-fetch',
    library: /rdkafka|confluent-kafka/,
    checks: ['consumer-stalled'],
    cause: /^OffsetFetch was answered with NOT_COORDINATOR/,
    remedy:
      'librdkafka stops a consumer for good when OffsetFetch gets NOT_COORDINATOR (confluentinc/librdkafka#5586); its poll returns that error once, so exit there',
  },
  {
    name: 'aiokafka-offset-fetch',
    library: /^aiokafka/,
    checks: ['output-duplicated', 'output-missing', 'position-rewound', 'commit-regressed'],
    cause: /^OffsetFetch was answered with (NOT_COORDINATOR|COORDINATOR_)/,
    remedy:
      'aiokafka takes an error of OffsetFetch for a group without offsets, and starts where auto_offset_reset says; set that to "none" once the group has committed, and exit at the error',
  },
]

/** The known bug of the application's client that explains a finding of this check with these steps. */
export function knownBugOf(
  { tap }: ApplicationHistory,
  check: string,
  steps: readonly string[],
): KnownBug | undefined {
  return KNOWN_BUGS.find(
    ({ library, checks, cause }) =>
      checks.includes(check) &&
      steps.some((each) => cause.test(each)) &&
      [...tap.clients].some((each) => library.test(each)),
  )
}

/** The finding with the library's bug, if it is a known one; as a note, if the user has accepted it. */
export function attributed(
  { history, plan }: ApplicationEvidence,
  finding: ApplicationFinding,
): ApplicationFinding {
  const { check, story, severity } = finding
  const steps = story.map(({ text }) => text)
  const bug = knownBugOf(history, check, steps)
  const isAccepted =
    severity === 'violation' && plan.accept?.some((name) => name === check || name === bug?.name)
  return {
    ...finding,
    ...(bug && { blame: 'library', knownBug: bug.name, remedy: bug.remedy }),
    ...(isAccepted && { severity: 'note', isAccepted: true }),
  }
}
