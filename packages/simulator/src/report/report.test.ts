// The report is a single file without external resources, and data from a run is always escaped.
import t, { containing } from 'tap'
import { pretendedPlan, pretendedRun } from '../testing/pretended-run.ts'
import { buildReport } from './report.ts'

t.test('the report is a single file without external resources, and escapes data', async (t) => {
  const verdict = await pretendedRun(['F1'], [4])(pretendedPlan('7', 3))
  const page = buildReport({
    verdict,
    timeline: [
      { atUs: 1_500_000, lane: 'broker-2', what: 'leads <orders-0> "now"' },
      { atUs: 2_000_000, lane: 'client-1', what: 'sent 7' },
    ],
    replay: 'actorlog sim --replay repro.json',
    before: { faults: 100, operations: 900, replays: 42 },
  })
  t.notMatch(page, /https?:|src=|href=|@import|url\(/, 'no resources are loaded')
  t.match(page, /default-src 'none'/, 'nor allowed')
  t.match(page, /actorlog sim --replay repro.json/)
  t.match(page, /<b>C03<\/b> it &#60;is&#62; lost/)
  t.match(page, /leads &#60;orders-0&#62; &#34;now&#34;/)
  t.notMatch(page, /<orders-0>/)
  t.match(page, /from 100 to 3 faults and from 900 to/)
  t.equal(page.match(/<line class="bar fault"/g)?.length, 3, 'a bar per fault')
  t.equal(page.match(/<circle/g)?.length, 5)
  t.equal(page.match(/<line class="broke"/g)?.length, 1, 'a line at the violation')
})

t.test('partitions that change together share a lane', async (t) => {
  const verdict = await pretendedRun([], [])(pretendedPlan('7', 0))
  const leads = (partition: number, atUs: number) => ({
    atUs,
    lane: `orders-${partition}`,
    what: 'leader 1',
    state: '1',
  })
  const timeline = [leads(0, 1000), leads(1, 1100), leads(2, 900_000), leads(3, 1200)]
  const page = buildReport({ verdict, timeline, replay: 'actorlog sim' })
  t.match(page, containing('<div>orders (3 partitions)</div><div>orders-2</div>'))
})

t.test('a run without findings has a report, too', async (t) => {
  const verdict = await pretendedRun(['F1'], [])(pretendedPlan('7', 0))
  const page = buildReport({ verdict, timeline: [], replay: 'actorlog sim' })
  t.match(page, /no promise was broken/)
  t.match(page, /None were planned/)
})
