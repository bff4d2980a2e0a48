// A finding about the user's application, in the form of the simulation's other findings.
import { type ApplicationFinding, findingLines, headlineOf } from '@actorlog/chaos-run'
import type { Finding } from '@actorlog/simulator-checkers/checkers'

const US_PER_MS = 1000

/** `nowMs` is the time of a finding without a story. */
export function findingOf(finding: ApplicationFinding, nowMs: number): Finding {
  const { check, story, record, remedy, summary, blame } = finding
  // Counts, offsets and the word "times" differ between runs with the same cause.
  const cause = remedy ?? summary.replace(/, \d+ times$|[\d,]+( records?)?/g, '')
  return {
    checker: check,
    sentence: headlineOf(finding),
    atUs: Math.round((story.at(-1)?.atMs ?? nowMs) * US_PER_MS),
    ...(record && { topic: record.topic, partition: record.partition }),
    operations: [],
    explanation: findingLines(finding),
    cause: `${blame}: ${cause}`,
  }
}
