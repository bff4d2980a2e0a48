// A failure or a wait stays with its entity or key, keeps its cause, and takes no share of `concurrency`.
// In virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import {
  type EntityContext,
  type EntityDefinition,
  entity,
  entityFailures,
  processor,
} from '@actorlog/stateful-system'
import t, { containing } from 'tap'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

const topics = (...names: string[]) => names.map((name) => ({ name, partitions: 1 }))

t.test('entities between attempts leave their shares to others, and wait for one', async (t) => {
  const running = { now: 0, most: 0 }
  const order = entity('order', {
    partitions: 1,
    concurrency: 2,
    retry: { attempts: Number.POSITIVE_INFINITY, backoff: '1h' },
    on: {
      async pay() {
        running.most = Math.max(running.most, ++running.now)
        await sleep(100)
        running.now--
        throw new Error('unknown card')
      },
      place: () => 'placed',
    },
  })
  await withSystem({ run: [order] }, async ({ system, cluster, advance, restart }) => {
    for (let id = 0; id < 10; id++) await system.entity(order, `bad-${id}`).tell.pay()
    t.equal(await system.entity(order, 'good').ask.place(), 'placed')
    await advance('90m')
    await restart()
    await advance('1m')
    const { blocked } = await entityFailures.list(cluster, 'order', { limit: 99 })
    t.strictSame(
      blocked.map(({ attempts }) => attempts),
      Array(10).fill(3),
    )
    t.equal(running.most, 2)
    await entityFailures.settle(cluster, 'order', 'skip', { id: 'bad-0' })
    await advance('1s')
    const { deadLetters } = await entityFailures.list(cluster, 'order', { limit: 99 })
    t.match(deadLetters, [{ error: /skipped. unknown card/ }])
  })()
})

t.test('one that a handler asks needs no share for its next attempt', async (t) => {
  type Peer = { flaky(): void; ping(): string; call(): string }
  const peer: EntityDefinition<Peer> = entity('peer', {
    partitions: 1,
    concurrency: 1,
    retry: { backoff: '2s' },
    on: {
      flaky() {
        if (this.attempt === 1) throw new Error('for now')
      },
      ping: () => 'pong',
      call(): Promise<string> {
        return this.entity(peer, 'a').ask.ping()
      },
    },
  })
  await withSystem({ run: [peer] }, async ({ system }) => {
    await system.entity(peer, 'a').tell.flaky()
    t.equal(await system.entity(peer, 'b').ask.call(), 'pong')
  })()
})

t.test('only asks that wait for each other are a deadlock', async (t) => {
  type Path = [id: string, message: 'write' | 'read' | 'leave'][]
  type Peer = Record<Path[0][1], (path: Path) => string>
  const ends: string[] = []
  async function next(this: EntityContext, _: unknown, [step, ...rest]: Path): Promise<string> {
    if (step === undefined) return 'done'
    return await this.entity(peer, step[0])
      .ask[step[1]](rest)
      .catch((error: Error) => error.message)
  }
  const peer: EntityDefinition<Peer> = entity('peer', {
    partitions: 2,
    handlers: { read: { readOnly: true } },
    on: {
      write: next,
      read: next,
      async leave(_, path: Path) {
        void next.call(this, undefined, path).then((end) => ends.push(end))
        await sleep(1)
        return 'left'
      },
    },
  })
  await withSystem({ run: [peer] }, async ({ system, advance }) => {
    const { ask } = system.entity(peer, 'a')
    const pathOf = (text: string) => text.split(' ').map((it) => it.split('.')) as Path
    t.equal(await ask.write(pathOf('a.read')), 'done')
    t.equal(await ask.write(pathOf('b.write a.read b.read')), 'done')
    t.match(await ask.write(pathOf('b.write a.write')), containing('peer/a → peer/b → peer/a'))
    t.match(
      await ask.write(pathOf('a.read a.write')),
      containing('peer/a → peer/a (read) → peer/a'),
    )
    await ask.leave(pathOf('b.write a.write'))
    await advance('1s')
    t.strictSame(ends, ['done'], 'an asker that has returned waits for nobody')
  })()
})

t.test("an async 'if' of 'retry' is awaited, and one that throws is reported", async (t) => {
  const attempts: string[] = []
  const fail = (name: string, value: unknown) => {
    attempts.push(`${name} ${value}`)
    throw new Error(`${value}`)
  }
  const retry = {
    attempts: 2,
    async if({ message }: Error) {
      await sleep(10)
      if (message === 'odd') throw new Error('no rule')
      return message === 'passing'
    },
  }
  const jobs = entity('job', {
    partitions: 1,
    retry,
    on: { run: (_, it: string) => fail('job', it) },
  })
  const steps = processor('step', {
    input: 'in',
    retry,
    process: (_, it) => fail('step', it.value),
  })
  await withSystem({ run: [jobs, steps], topics: topics('in') }, async (test) => {
    for (const value of ['passing', 'final', 'odd']) {
      await test.system.entity(jobs, value).tell.run(value)
      await test.cluster.producer().send('in', { key: value, value })
    }
    await test.advance('1m')
    for (const name of ['job', 'step']) {
      const counts = ['passing', 'final', 'odd'].map(
        (value) => attempts.filter((it) => it === `${name} ${value}`).length,
      )
      t.strictSame(counts, [2, 1, 2], name)
      t.ok(
        test.events.some(
          (it) => 'error' in it && it.name === name && /no rule/.test(`${it.error}`),
        ),
      )
    }
  })()
})

for (const attempts of [1, 2])
  t.test(
    `after ${attempts} attempts, 'unmatched' and 'join' lose only their own call`,
    async (t) => {
      const paid = processor('paid', {
        input: ['orders', 'payments'],
        window: { within: '10m' },
        retry: { attempts },
        join({ value }) {
          if (`${value}` === 'bad') throw new Error('no such article')
          this.send('results', { value: `paid ${value}` })
        },
        unmatched({ value }) {
          if (`${value}` === 'bad') throw new Error('no such article')
          this.send('results', { value: `unpaid ${value}` })
        },
      })
      const options = { run: [paid], topics: topics('orders', 'payments', 'results') }
      await withSystem(options, async ({ cluster, advance, records, events }) => {
        const [producer, timestamp] = [cluster.producer(), Date.now()]
        for (const key of ['ada', 'bob'])
          await producer.sendAll(
            'orders',
            ['book', 'bad', 'lamp'].map((value) => ({ key, value, timestamp })),
          )
        await producer.send('payments', { key: 'bob', value: 'cash', timestamp: timestamp + 1 })
        await advance('15m')
        await producer.send('orders', { key: 'cy', value: 'desk' })
        await advance('1m')
        const results = (await records('results')).map(({ value }) => value)
        t.strictSame(results, ['paid book', 'paid lamp', 'unpaid book', 'unpaid lamp'])
        const letters = (await records('paid-dead-letters')).map(({ key, value, headers }) =>
          [key, value, ...['message', 'of'].map((it) => headers.get(`dead-letter.${it}`))].join(),
        )
        t.strictSame(letters, [
          'bob,cash,join,the pair with orders-0 at offset 4',
          'ada,bad,unmatched,',
        ])
        t.equal(events.filter(({ type }) => type === 'deadLetter').length, 2)
      })()
    },
  )

t.test('each pair of a join has its own attempts', async (t) => {
  const failures: Record<string, number> = { book: 2, lamp: 2 }
  const paid = processor('paid', {
    input: ['orders', 'payments'],
    window: { within: '10m' },
    retry: { attempts: 3 },
    join({ value }) {
      const left = failures[`${value}`] ?? 0
      failures[`${value}`] = left - 1
      if (left > 0) throw new Error('for now')
      this.send('results', { value })
    },
  })
  const options = { run: [paid], topics: topics('orders', 'payments', 'results') }
  await withSystem(options, async ({ cluster, advance, records }) => {
    const producer = cluster.producer()
    for (const value of ['book', 'lamp']) await producer.send('orders', { key: 'ada', value })
    await advance('1s')
    await producer.send('payments', { key: 'ada', value: 'cash' })
    await advance('1m')
    t.strictSame(
      (await records('results')).map(({ value }) => value),
      ['book', 'lamp'],
    )
  })()
})
