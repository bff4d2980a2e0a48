// Which backlogs are reported, and with which cause.
import t from 'tap'
import { SlowCommits } from './slow-commits.ts'

const NEAR = { isCramped: false, latencyMs: 2, timeoutMs: 10_000 }

function reports(tookMs: number, count: number, size = NEAR, isBehind = (_at: number) => true) {
  const commits = new SlowCommits()
  return Array.from({ length: count }, (_, at) => at).flatMap(
    (at) =>
      commits.committed(
        { bytes: 65_536, tookMs, leftBacklog: isBehind(at) },
        size,
        (at + 1) * tookMs,
      ) ?? [],
  )
}

t.test('a backlog that waits for slow commits for 30 s is reported with its cause', async (t) => {
  t.same(reports(3000, 10, { ...NEAR, latencyMs: 2400 }), [
    {
      cause: 'latency',
      text: 'has had a backlog for 30.0 s, as it waits for the brokers: a commit takes 3.0 s for 64 KiB. Even a small one takes 2.4 s, so the brokers are far away or slow. Run it nearer to them, or spread the records over more partitions.',
    },
  ])
  t.match(reports(2000, 15), [{ cause: 'bandwidth', text: /Look for a quota/ }])
  t.match(reports(15_000, 2, { ...NEAR, latencyMs: 14_000, isCramped: true }), [
    { cause: 'timeout', text: /'transactionTimeout' \(10\.0 s\)\. Raise that/ },
  ])
})

t.test('quick probes and single commits without a backlog do not hide one', async (t) => {
  const commits = new SlowCommits()
  let now = 0
  const causes = [1400, 1600, 1900, 3900, 3900, 40].flatMap((_, __, round) =>
    round.flatMap((tookMs) => {
      now += tookMs
      return commits.committed({ bytes: 1024, tookMs, leftBacklog: true }, NEAR, now)?.cause ?? []
    }),
  )
  t.same(causes, ['bandwidth', 'bandwidth'])
  t.match(
    reports(3000, 20, NEAR, (at) => at % 5 > 0),
    [{ cause: 'bandwidth' }],
  )
})

t.test('short backlogs with pauses between them do not add up', async (t) => {
  const commits = new SlowCommits()
  const slow = { bytes: 1024, tookMs: 20_000, leftBacklog: true }
  for (const now of [60_000, 120_000, 180_000])
    t.equal(commits.committed(slow, NEAR, now), undefined)
})

t.test('quick commits, a short backlog and one that keeps ending are not reported', async (t) => {
  t.same(reports(100, 1000), [])
  t.same(reports(3000, 9), [])
  t.same(
    reports(3000, 100, NEAR, (at) => at % 2 > 0),
    [],
  )
})
