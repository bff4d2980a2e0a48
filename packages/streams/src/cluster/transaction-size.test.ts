// Partitions with an endless backlog, against a model of a quota.
import t from 'tap'
import { TransactionSize } from './transaction-size.ts'

const TIMEOUT_MS = 10_000
const LATENCY_MS = 10
const RUN_MS = 120_000

/** The quota lets ten seconds' worth pass at once. It applies from `fromMs` on. */
function run(partitions: number, bytesPerMs: number, fromMs = 0) {
  const tasks = Array.from({ length: partitions }, () => ({
    size: new TransactionSize(TIMEOUT_MS),
    at: 0,
  }))
  let paidUntil = Number.NEGATIVE_INFINITY
  const totals = { committed: 0, lastFailureAt: -1, largest: 0 }
  for (;;) {
    const task = tasks.reduce((a, b) => (b.at < a.at ? b : a))
    if (task.at > RUN_MS) return totals
    const bytes = task.size.limitBytes
    const isLimited = task.at >= fromMs
    if (isLimited) paidUntil = Math.max(paidUntil, task.at - 10_000) + bytes / bytesPerMs
    const tookMs = LATENCY_MS + Math.max(0, paidUntil - task.at)
    const isCommitted = tookMs <= TIMEOUT_MS
    if (!isCommitted) totals.lastFailureAt = task.at
    else if (isLimited) totals.committed += bytes
    totals.largest = Math.max(totals.largest, bytes)
    task.at += tookMs
    task.size.ended({ bytes, tookMs, outcome: isCommitted ? 'committed' : 'not-written' }, task.at)
  }
}

t.test('under a quota, a backlog goes on at its rate and no transaction times out', async (t) => {
  for (const [partitions, bytesPerMs] of [
    [1, 1000],
    [8, 1000],
    [64, 1000],
    [8, 100],
  ] as const) {
    const { committed, lastFailureAt } = run(partitions, bytesPerMs)
    t.equal(lastFailureAt, -1)
    t.ok(committed > 0.9 * bytesPerMs * RUN_MS)
  }
})

t.test('transactions grow while they are fast, and shrink when a quota comes', async (t) => {
  const { largest, lastFailureAt, committed } = run(4, 1000, 2000)
  t.equal(largest, 8 * 1024 * 1024)
  t.ok(lastFailureAt > 0 && lastFailureAt < RUN_MS / 3)
  t.ok(committed > 0.6 * 1000 * RUN_MS)
})
