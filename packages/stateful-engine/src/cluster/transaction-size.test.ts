// Partitions with an endless backlog, against a model of a quota.
import t from 'tap'
import { TransactionSize } from './transaction-size.ts'

const TIMEOUT_MS = 10_000
const LATENCY_MS = 10
const RUN_MS = 120_000

/** The quota lets ten seconds' worth pass at once. It applies from `fromMs` on. */
function run(partitions: number, bytesPerMs: number, fromMs = 0, latencyMs = LATENCY_MS) {
  const all = new Map<string, TransactionSize>()
  for (let at = 0; at < partitions; at++) all.set(`${at}`, new TransactionSize(TIMEOUT_MS, all))
  const tasks = [...all.values()].map((size) => ({ size, at: 0 }))
  let paidUntil = Number.NEGATIVE_INFINITY
  const totals = { committed: 0, lastFailureAt: -1, largest: 0 }
  for (;;) {
    const task = tasks.reduce((a, b) => (b.at < a.at ? b : a))
    if (task.at > RUN_MS) return totals
    const bytes = task.size.limitBytes
    const isLimited = task.at >= fromMs
    if (isLimited) paidUntil = Math.max(paidUntil, task.at - 10_000) + bytes / bytesPerMs
    const tookMs = latencyMs + Math.max(0, paidUntil - task.at)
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

/** One partition whose commits take `latencyMs` from `fromMs` on, and whose link has bandwidth to spare. */
function runFar(latencyMs: number, { fromMs = 0, isMeasured = false } = {}): number[] {
  const size = new TransactionSize(TIMEOUT_MS)
  if (isMeasured) size.assumeRoundTrip(latencyMs / 2)
  const kibs: number[] = []
  for (let at = 0; kibs.length < 10;) {
    const bytes = at < fromMs ? 100 : size.limitBytes
    if (at >= fromMs) kibs.push(Math.round(bytes / 1024))
    const tookMs = at < fromMs ? LATENCY_MS : latencyMs
    at += tookMs
    size.ended({ bytes, tookMs, outcome: 'committed' }, at)
  }
  return kibs
}

t.test('on a slow link, transactions reach their full size in a few commits', async (t) => {
  for (const latencyMs of [1200, 2400, 4000, 8000]) {
    const kibs = runFar(latencyMs, { isMeasured: true })
    t.same(kibs.slice(0, 6), [64, 256, 1024, 4096, 8192, 8192], `${latencyMs} ms`)
  }
})

t.test('with synced writes, ten commits grow to 13 times the first size', async (t) => {
  for (const latencyMs of [12, 35])
    t.equal(Math.round((runFar(latencyMs)[9] ?? 0) / 64), 13, `${latencyMs} ms`)
})

t.test('when a link becomes slow, three small commits show that it is no queue', async (t) => {
  for (const latencyMs of [2400, 4000, 8000]) {
    const kibs = runFar(latencyMs, { fromMs: 1000 })
    t.same(kibs.slice(0, 8), [64, 1, 1, 1, 64, 256, 1024, 4096], `${latencyMs} ms`)
  }
})

t.test('behind a quota that is also far away, no transaction times out', async (t) => {
  for (const [partitions, bytesPerMs] of [
    [1, 1000],
    [8, 1000],
    [64, 1000],
    [8, 100],
  ] as const) {
    const { committed, lastFailureAt } = run(partitions, bytesPerMs, 0, 200)
    t.equal(lastFailureAt, -1)
    t.ok(committed > 0.9 * bytesPerMs * RUN_MS)
  }
})

t.test('a slow commit of nothing but offsets does not make appends small', async (t) => {
  const limitAfter = (bytes: number, outcome: 'committed' | 'unknown', isAppend = true): number => {
    const size = new TransactionSize(TIMEOUT_MS)
    size.ended({ bytes: 100, tookMs: 10, outcome: 'committed', isAppend }, 0)
    size.ended({ bytes, tookMs: 3000, outcome }, 3000)
    return size.limitBytes / 1024
  }
  t.equal(limitAfter(0, 'committed'), 64)
  t.equal(limitAfter(100, 'committed'), 1)
  t.equal(limitAfter(0, 'unknown'), 1)
  t.equal(limitAfter(0, 'committed', false), 1)
})
