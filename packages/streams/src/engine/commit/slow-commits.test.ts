// Which backlogs are reported, and with which cause.
import t from 'tap'
import { SlowCommits } from './slow-commits.ts'

const NEAR = { isCramped: false, latencyMs: 2, timeoutMs: 10_000 }

function reports(tookMs: number, count: number, size = NEAR, isBehind = (_at: number) => true) {
  const commits = new SlowCommits()
  return Array.from({ length: count }, (_, at) => at).flatMap(
    (at) => commits.committed({ bytes: 65_536, tookMs, leftBacklog: isBehind(at) }, size) ?? [],
  )
}

t.test('a backlog that waits for slow commits for 30 s is reported with its cause', async (t) => {
  t.same(reports(3000, 10, { ...NEAR, latencyMs: 2400 }), [
    {
      cause: 'latency',
      text: 'has had a backlog for 30 s, as it waits for the brokers: a commit takes 3 s for 64 KiB. Even a small one takes 2.4 s, so the brokers are far away or slow. Run it nearer to them, or spread the records over more partitions.',
    },
  ])
  t.match(reports(2000, 15), [{ cause: 'bandwidth', text: /Look for a quota/ }])
  t.match(reports(15_000, 2, { ...NEAR, latencyMs: 14_000, isCramped: true }), [
    { cause: 'timeout', text: /'transactionTimeout' \(10 s\)\. Raise that/ },
  ])
})

t.test('quick commits, a short backlog and one that keeps ending are not reported', async (t) => {
  t.same(reports(100, 1000), [])
  t.same(reports(3000, 9), [])
  t.same(
    reports(3000, 100, NEAR, (at) => at % 5 > 0),
    [],
  )
})
