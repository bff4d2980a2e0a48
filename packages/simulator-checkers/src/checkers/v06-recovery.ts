// V06: after the faults the cluster is as fast as before, not kept busy by its own recovery.
import type { Operation } from '../history/operation.ts'
import type { Checker, Evidence } from './checker.ts'
import type { Finding } from './finding.ts'

/** Fewer sends prove nothing. */
const SENDS_MIN = 100
/** Medians of short times vary: only beyond this factor and slack is it slower. */
const FACTOR_MAX = 2
const SLACK_US = 10_000
/** With longer delays, producers send almost as much as they can, and the backlog of the faults remains for long. */
const DELAY_MS_MAX = 10

/** The median send takes no longer than before the first fault. */
export const recovery: Checker = {
  id: 'V06',
  name: 'no-metastability',
  promise: 'after recovery, sends take no longer than before the faults',
  check(evidence: Evidence): readonly Finding[] {
    const { operations, faultSpans, endedAtUs, plan } = evidence
    if (plan.cluster.network.delayMsMax > DELAY_MS_MAX) return []
    const calmUntilUs = Math.min(...faultSpans.map(({ fromUs }) => fromUs))
    const wellUs = evidence.wellAtUs
    const before = timesOf(operations, (one) => (one.endedAtUs as number) < calmUntilUs)
    const after = timesOf(operations, (one) => one.calledAtUs >= wellUs)
    if (faultSpans.length === 0 || Math.min(before.length, after.length) < SENDS_MIN) return []
    const [usual, now] = [medianOf(before), medianOf(after)]
    if (now <= usual * FACTOR_MAX + SLACK_US) return []
    const sentence =
      `the median send took ${Math.round(usual / 1_000)} ms before the faults, ` +
      `but takes ${Math.round(now / 1_000)} ms after the cluster had to be healthy`
    return [{ checker: 'V06', sentence, atUs: endedAtUs, operations: [] }]
  },
}

function timesOf(operations: readonly Operation[], isMeant: (one: Operation) => boolean): number[] {
  return operations
    .filter((one) => one.f === 'send' && one.outcome === 'ok' && isMeant(one))
    .map(({ calledAtUs, endedAtUs }) => (endedAtUs as number) - calledAtUs)
}

function medianOf(times: readonly number[]): number {
  return [...times].sort((one, other) => one - other)[times.length >> 1] ?? 0
}
