// Puts together the violations that have one cause, so that a report prints them as one.

import type { ApplicationFinding, Cause } from '../checks/finding.ts'
import type { ApplicationReport } from './report.ts'

/** A violation and those that have its cause, such as a redelivery that doubles the rows of two tables. */
export type FindingGroup = [first: ApplicationFinding, ...others: ApplicationFinding[]]

type Damage = 'lost' | 'doubled' | 'reordered' | 'stuck'

/** Each check sees a damage at its own kind of output, and has its own names for the causes. */
const DAMAGES: Readonly<Record<string, Damage>> = {
  'send-abandoned': 'lost',
  'committed-unfetched': 'lost',
  'committed-unhandled': 'lost',
  'position-skipped': 'lost',
  'output-missing': 'lost',
  'request-lost': 'lost',
  'acknowledged-lost': 'lost',
  'duplicated-by-retry': 'doubled',
  'commit-regressed': 'doubled',
  'position-rewound': 'doubled',
  'output-duplicated': 'doubled',
  'reordered-by-retry': 'reordered',
  'concurrent-batches': 'reordered',
  'output-reordered': 'reordered',
  'application-failed': 'stuck',
  'consumer-stalled': 'stuck',
  'consumer-livelocked': 'stuck',
}
/** For totals and columns, which can show any damage. */
const DAMAGES_OF_CAUSES: Readonly<Partial<Record<Cause, Damage>>> = {
  'delivered-again': 'doubled',
  'done-first': 'lost',
  'store-error': 'lost',
  'never-fetched': 'lost',
  stopped: 'stuck',
}

/** What a finding has done to the output, as far as its check or its cause tells. */
export function damageOf({ check, cause = 'unknown' }: ApplicationFinding): Damage | undefined {
  return DAMAGES[check] ?? DAMAGES_OF_CAUSES[cause]
}

/** In the order of the findings. Each note is a group of its own. */
export function groupedByCause({
  findings,
  spans,
}: Pick<ApplicationReport, 'findings' | 'spans'>): FindingGroup[] {
  let groups: { readonly marks: string[]; readonly members: FindingGroup }[] = []
  for (const finding of findings) {
    const own = { marks: marksOf(finding, spans), members: [finding] satisfies FindingGroup }
    const [first, ...others] = groups.filter(({ marks }) =>
      marks.some((it) => own.marks.includes(it)),
    )
    if (first === undefined) {
      groups.push(own)
      continue
    }
    for (const { marks, members } of [...others, own]) {
      first.marks.push(...marks)
      first.members.push(...members)
    }
    groups = groups.filter((each) => !others.includes(each))
  }
  return groups.map(({ members }) => members)
}

/**
 * Two violations have one cause if they share a mark. One crash may show two bugs, a loss and a double, so a common
 * fault or record counts only with the same damage.
 */
function marksOf(finding: ApplicationFinding, spans: ApplicationReport['spans']): string[] {
  const { severity, application, blame, knownBug, cause = 'unknown', record, story } = finding
  if (severity !== 'violation') return []
  const damage = damageOf(finding)
  // A column with a wrong value may lack an update, or have had it twice.
  const damages: Damage[] = cause === 'unfinished' ? ['lost', 'doubled'] : damage ? [damage] : []
  const fault = spans.findLast(({ fromMs, text }) =>
    story.some((step) => step.atMs === fromMs && step.text === text),
  )
  return [
    knownBug,
    cause !== 'unknown' && cause,
    ...damages.map((it) => fault && [it, fault.fromMs]),
    ...damages.map((it) => record && [it, record.topic, record.label]),
  ].flatMap((mark) => (mark ? JSON.stringify([application, blame, knownBug, mark]) : []))
}
