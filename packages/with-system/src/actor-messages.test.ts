// What entities and processors send to plain actors leaves after their commit, and only for the attempt that counts.
import { codec, topic } from '@actorlog/client'
import { broadcast, transfer } from '@actorlog/runtime/actors'
import { actor, entity, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { runSystemTest } from './index.ts'

const news = broadcast('news', ['hear'])
const lines: string[] = []
const screen = actor('screen', {
  start() {
    this.subscribe(news, this.id)
  },
  on: {
    hear(_, line: unknown) {
      lines.push(`${this.id} ${line}`)
    },
    count: () => lines.length,
  },
})

t.test('an entity sends in order, and nothing of a failed attempt', async (t) => {
  const account = entity('account', {
    partitions: 1,
    retry: { backoff: 10 },
    on: {
      async pay() {
        const ref = this.actor(screen, 'a')
        void ref.tell.hear(`told ${this.attempt}`)
        void this.publish(news, 'a').hear(`published ${this.attempt}`)
        lines.push(`asked ${await ref.ask.count()}`)
        if (this.attempt === 1) throw new Error('try again')
      },
      move() {
        return this.actor(screen, 'a').tell.hear(transfer(new Uint8Array(1)))
      },
    },
  })
  await runSystemTest({ run: [account] }, async ({ system, advance }) => {
    await system.entity(account, 'ada').tell.pay()
    await advance('1m')
    await t.rejects(system.entity(account, 'ada').ask.move(), /transfer\(\) cannot be used/)
  })
  t.same(lines.splice(0), ['asked 0', 'asked 1', 'a told 2', 'a published 2'])
})

t.test('a processor sends once for each record', async (t) => {
  const input = topic('clicks', { key: codec.string, value: codec.string, partitions: 1 })
  const counts = processor('counts', {
    input,
    retry: { backoff: 10 },
    state: () => ({ n: 0 }),
    process(state, { value }) {
      void this.actor(screen, 'b').tell.hear(`${value} ${++state.n}`)
      if (value === 'y' && this.attempt === 1) throw new Error('try again')
    },
  })
  await runSystemTest({ run: [counts], topics: [input] }, async ({ cluster, advance }) => {
    const producer = cluster.producer()
    await Promise.all(['x', 'y', 'z'].map((value) => producer.send(input, { key: 'k', value })))
    await advance('1m')
  })
  t.same(lines.splice(0), ['b x 1', 'b y 2', 'b z 3'])
})
