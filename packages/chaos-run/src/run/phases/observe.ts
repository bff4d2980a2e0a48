// The phase of `--quick`.

import { feedsOf } from '../../facts/feed.ts'
import { stagesOf } from '../../facts/stages.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import { planWithFeeds } from '../setup/battery-plan.ts'
import { COMMIT_MS, prepareFeeds, SETTLE_MS } from './first-inputs.ts'
import { runNamedFeedsFirst } from './named-feeds.ts'
import type { Run } from './run.ts'
import { DONE, type PhaseEnd } from './run-machine.ts'

/** For the first output, which may follow the commit. */
const OUTPUT_MS = 3_000

/** Without faults: feeds the applications until their requests have shown their settings. */
export async function observe(run: Run): Promise<PhaseEnd> {
  const { world, runner, applications } = run
  const { waits } = runner.context
  const { runners } = applications
  const hasEnded = (): boolean => applications.exit !== undefined
  const topics = feedsOf(run.plan).map(({ topic }) => topic)
  if (!run.machine.earlyEnd && (await applications.awaitTraffic(topics, world.startMs))) {
    if (runner.policy.discovers) {
      await waits.until(hasEnded, SETTLE_MS)
      await runNamedFeedsFirst(run, planWithFeeds(world, runner), async (plan) => {
        await prepareFeeds(world, runner, { ...plan, faults: [] })
        await run.watcher.feedFirst()
        return { plan }
      })
      run.plan = planWithFeeds(run.world, run.runner)
    }
    await prepareFeeds(world, runner, { ...run.plan, faults: [] })
    // Many records at once show what only concurrent sends do.
    runner.feeds.burst('window')
    for (const { feeds } of runners) feeds.run().catch(world.failed)
    const hasShown = ({ context: { history } }: ApplicationRunner): boolean =>
      history.sends.counts.sent > 0 &&
      (history.groups.size === 0 || history.protocol.committedGroups.size > 0)
    await waits.until(hasEnded, OUTPUT_MS)
    await waits.until(() => hasEnded() || runners.every(hasShown), COMMIT_MS - OUTPUT_MS)
  }
  for (const { feeds } of runners) feeds.end()
  await runner.requests.end()
  await waits.until(() => applications.isFed, COMMIT_MS)
  const [plan, endMs] = [run.plan, world.nowMs]
  await Promise.all(runners.map((each) => each.stop()))
  const logs = await world.openLogs(world.signal).read(applications.topicsOf(plan), true)
  const harness = { inconclusive: runners.flatMap(({ feeds }) => feeds.problems) }
  const { stages } = stagesOf(applications.wholesOf(plan, logs, () => endMs))
  run.judged = stages.map((evidence, at) => ({
    application: runners[at]?.name,
    evidence,
    harness,
  }))
  return DONE
}
