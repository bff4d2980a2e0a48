// Describes simulations in words: what was run, what held, what broke, and why.

import { faultKind } from '@actorlog/chaos'
import { seconds } from '@actorlog/io-interfaces/wording'
import type { TimelineEntry } from '@actorlog/simulator'
import { storyOf } from '@actorlog/simulator/search'
import { count, plural } from '@actorlog/user-io/text'
import type { Failure, Hunt } from './hunt.ts'

/** The most names in one line. */
const NAMES_MAX = 8
const MS_PER_HOUR = 3_600_000
const MS_PER_MINUTE = 60_000

/** A line such as `1,000 seeds  16.7 h of virtual time in 94 s (640 × real time)`. */
export function spanLine({
  runs,
  virtualMs,
  realMs,
}: Pick<Hunt, 'runs' | 'virtualMs' | 'realMs'>): string {
  const factor = virtualMs / Math.max(1, realMs)
  const speed = factor < 10 ? factor.toFixed(1) : count(Math.round(factor))
  return `${plural(runs, 'seed')}  ${lasting(virtualMs)} of virtual time in ${lasting(realMs)} (${speed} × real time)`
}

/** Describes one failure, from the broken guarantee to the replay command. */
export function failureText(failure: Failure): string {
  const { seed, finding, promise, verdict, before } = failure
  const { faults } = verdict.plan
  // A run whose thread has died or was stopped has no hash, and its time is unknown.
  const when = verdict.hash === '' ? '' : `  broke at ${clock(finding.atUs)}`
  const lines = [
    `seed ${seed}  "${promise}"${when}`,
    `  ${finding.checker}: ${finding.sentence}`,
    ...(finding.stack ?? []).map((call) => `      at ${call}`),
  ]
  if (before.replays > 0) {
    // The requests of an application are not operations: what shrinks there is its time.
    const isTimed = finding.cause !== undefined
    const was = `${plural(before.faults, 'fault')} and ${isTimed ? lasting(before.troubleMs) : plural(before.operations, 'operation')}`
    const is = `${count(faults.length)} and ${isTimed ? lasting(verdict.plan.troubleMs) : count(verdict.counts.operations)}`
    lines.push(`  shrunk in ${plural(before.replays, 'run')} from ${was} to ${is}:`)
  }
  lines.push(...storyOfFailure(failure).map((line) => `    ${line}`))
  lines.push(`  report:  ${failure.reportFile}`)
  if (failure.reproFile !== undefined) lines.push(`  replay:  ${failure.replay}`)
  return lines.join('\n')
}

/** The failed seeds that are not explained; undefined if there are none. */
export function otherFailuresText({
  otherFailures,
}: Pick<Hunt, 'otherFailures'>): string | undefined {
  if (otherFailures.length === 0) return undefined
  const seeds = otherFailures.map(({ seed, checker }) => `${seed} (${checker})`)
  return `also failed, run one with --seed: ${seeds.join(', ')}`
}

/** What led to a finding, as lines. */
export function storyOfFailure({ finding, timeline }: Failure): readonly string[] {
  return finding.explanation ?? storyLines(storyOf(timeline, finding))
}

/** The lines of a timeline, with aligned columns. */
export function storyLines(entries: readonly TimelineEntry[]): readonly string[] {
  const width = Math.max(0, ...entries.map(({ lane }) => lane.length))
  return entries.map(({ atUs, lane, what }) => `${clock(atUs)}  ${lane.padEnd(width)}  ${what}`)
}

/** The names of faults that were planned but never took effect; undefined if there are none. */
export function neverFiredText({ coverage }: Pick<Hunt, 'coverage'>): string | undefined {
  const names = coverage.neverFired.map((id) => faultKind(id)?.name ?? id)
  if (names.length === 0) return undefined
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : ''
  return `planned but never fired: ${names.slice(0, NAMES_MAX).join(', ')}${more}`
}

/** The share of partitions in which the invariants accepted losses at the end of a run; undefined if there are none. */
export function excusedText({ coverage }: Pick<Hunt, 'coverage'>): string | undefined {
  const { partitions, exempt, partly } = coverage.excused
  if (exempt + partly === 0) return undefined
  const share = (some: number): string => `${((100 * some) / partitions).toFixed(1)} %`
  return `excused by faults: ${share(exempt)} of ${plural(partitions, 'partition')} ended a run exempt from the invariants about loss, ${share(partly)} only for offsets on a damaged disk`
}

/** How many of the library's workloads had a violation that no client could avoid; undefined if none had. */
export function libraryExcusedText({ coverage }: Pick<Hunt, 'coverage'>): string | undefined {
  const { workloads, excused } = coverage.library
  const reasons = Object.entries(excused).map(([why, count]) => `${count} by ${why}`)
  if (reasons.length === 0) return undefined
  return `excused among ${plural(workloads, 'workload')} of the library: ${reasons.join(', ')}`
}

/** `00:03:11.204`. */
export function clock(atUs: number): string {
  return new Date(Math.round(atUs / 1000)).toISOString().slice(11, 23)
}

function lasting(ms: number): string {
  if (ms >= MS_PER_HOUR) return `${(ms / MS_PER_HOUR).toFixed(1)} h`
  if (ms >= 10 * MS_PER_MINUTE) return `${(ms / MS_PER_MINUTE).toFixed(0)} min`
  return seconds(ms, ms < 10_000 ? 1 : 0)
}
