// The fault `add-partitions`: topics grow, and the application must find their new partitions.
import { errorCodes, errorOf } from '@actorlog/protocol'
import { createPartitionsApi } from '@actorlog/protocol/client'
import { withClient } from '../../runner/harness-client.ts'
import { deploy, GRACE_MS } from './deployment.ts'
import type { Performer } from './performer.ts'

/** For new partitions to appear, and then for the application to notice them. */
const PARTITIONS_MS = 10_000
/** Time for the controller to apply a request before it is repeated. */
const RETRY_MS = 250

export const addPartitions: Performer = {
  // An application is deployed anew so that it finds new partitions.
  signal: () => 'SIGTERM',
  suits: (runner, { params: { topic } }) =>
    topic === undefined
      ? runner.feeds.topics.length > 0
      : runner.applications.readerOf(String(topic)) === runner,
  hitsAll: ({ params }) => params['topic'] === undefined,
  async perform(runner, { params }, fired) {
    const { context, feeds } = runner
    const { history, waits, world, note } = context
    const topics = params['topic'] === undefined ? feeds.topics : [String(params['topic'])]
    const unread: { readonly topic: string; readonly partition: number }[] = []
    for (const topic of topics) {
      if (!(await waits.until(() => feeds.partitionCountOf(topic) > 0, PARTITIONS_MS))) continue
      const count = feeds.partitionCountOf(topic) + Number(params['count'])
      const body = {
        topics: [{ name: topic, count, assignments: null }],
        timeoutMs: PARTITIONS_MS,
        validateOnly: false,
      }
      const endMs = world.nowMs + PARTITIONS_MS
      const isGrown = (): boolean => feeds.partitionCountOf(topic, count) >= count
      let code: number | undefined
      // The request may be lost to another fault; repeating it adds no more.
      while (!isGrown() && world.nowMs < endMs && !waits.isOver) {
        const response = await withClient(context, (client) =>
          client.call(client.parts.caller.anyBroker(), createPartitionsApi, () => ({ ...body })),
        )
        code = response?.results[0]?.errorCode ?? errorCodes.NETWORK_EXCEPTION
        await waits.until(isGrown, RETRY_MS)
      }
      if (!isGrown()) {
        const why = errorOf(code ?? errorCodes.REQUEST_TIMED_OUT).name
        note({
          type: 'fault',
          kind: 'add-partitions',
          text: `add-partitions: ${topic} was left as it is: ${why}`,
        })
        continue
      }
      note({
        type: 'fault',
        kind: 'add-partitions',
        text: `add-partitions: ${topic} has ${count} now`,
      })
      fired(topic)
      if (history.reads.some((each) => each.topic === topic))
        unread.push({ topic, partition: count - 1 })
    }
    const isRead = (): boolean =>
      unread.every((place) => (history.readsOf(place)?.position ?? -1) >= 0)
    // Most clients look for new partitions only every five minutes.
    if (!(await waits.until(isRead, PARTITIONS_MS, runner.faults.closed)) && !isRead())
      await runner.faults.inTurn(() =>
        deploy(runner, 'so that it finds the new partitions', GRACE_MS, () => {}),
      )
    return true
  },
}
