// What becomes of a tell or timer that fails: for how long it is tried again, who learns of it, and how it is skipped.
// In virtual time.
import { codec, topic } from '@actorlog/client'
import { RefusalError } from '@actorlog/runtime/actors'
import { type EntityDefinition, entity, entityFailures } from '@actorlog/stateful-system'
import type { TestSystem } from '@actorlog/with-system'
import t from 'tap'
import { withSystem } from '../../test/with-system.ts'

t.setTimeout(300_000)

/** An account whose service is down until a test says otherwise. */
function bank(options: object = {}) {
  const service = { isDown: true, calls: 0 }
  const account = entity('account', {
    partitions: 1,
    state: () => ({ balance: 0 }),
    ...options,
    on: {
      credit(state, amount: number) {
        service.calls++
        if (service.isDown) throw new Error('https://ada:secret@pay.example refused the connection')
        state.balance += amount
      },
      creditEvery(_, interval: '1m'): void {
        this.timer('pay').every(interval, 'credit', 1)
      },
      note(_, _text: string) {},
      balance: (state) => state.balance,
    },
  })
  return { account, service }
}

const failuresOf = ({ cluster }: TestSystem, kind = 'account') =>
  entityFailures.list(cluster, kind, { limit: 99 })
const reportsOf = ({ events }: TestSystem): string[] =>
  events.flatMap((it) => (it.type === 'actorFailed' ? (it.error as Error).message : []))
const timeoutOf = (ask: Promise<unknown>): Promise<string> =>
  ask.then(String, (error) => `${error.code} ${error.message}`)

t.test('a tell outlasts an outage, and is reported ever more seldom', async (t) => {
  const { account, service } = bank()
  await withSystem({ run: [account] }, async (test) => {
    await test.system.entity(account, 'ada').tell.credit(5)
    await test.advance('5m')
    service.isDown = false
    await test.advance('1m')
    t.equal(await test.system.entity(account, 'ada').ask.balance(), 5)
    const reports = reportsOf(test)
    t.strictSame(
      reports.map((it) => /^Attempt (\d+) at 'credit' of account\/ada/.exec(it)?.[1]),
      ['1', '2', '4', '8', '16'],
    )
    t.match(reports[0], /refused the connection.*RefusalError.*entity skip account ada --blocked/s)
    t.notMatch(reports[0], /secret/)
  })()
})

for (const retry of [undefined, { if: () => true }, { backoff: '1m' }])
  t.test(`the hour of ${Object.keys(retry ?? { default: 1 })} leaves a downtime out`, async (t) => {
    const { account } = bank(retry && { handlers: { credit: { retry } } })
    await withSystem({ run: [account] }, async (test) => {
      await test.system.entity(account, 'ada').tell.credit(5)
      await test.advance('30m')
      await test.restart({ downFor: '5h' })
      await test.advance('28m')
      t.match(await failuresOf(test), { blockedCount: 1, deadLetterCount: 0 })
      await test.advance('4m')
      t.match(await failuresOf(test), { blockedCount: 0, deadLetterCount: 1 })
    })()
  })

t.test('a backoff of 0 does not repeat a tell without a pause', async (t) => {
  const { account, service } = bank({ retry: { backoff: 0 } })
  await withSystem({ run: [account] }, async ({ system }) => {
    await system.entity(account, 'ada').tell.credit(5)
    await new Promise((resolve) => setTimeout(resolve, 3000))
    t.equal(service.calls, 12)
  })()
})

t.test('explicit attempts hold, also for a handler that inherits them', async (t) => {
  const retry = { attempts: 4 }
  const { account, service } = bank({ retry, handlers: { credit: { retry: { backoff: '1s' } } } })
  await withSystem({ run: [account] }, async (test) => {
    await test.system.entity(account, 'ada').tell.credit(5)
    await test.advance('1m')
    t.match(await failuresOf(test), { deadLetters: [{ attempts: 4 }] })
    t.equal(service.calls, 4)
  })()
})

t.test('restarts use up none of the explicit attempts', async (t) => {
  const { account, service } = bank({ retry: { attempts: 3, backoff: '1h' } })
  await withSystem({ run: [account] }, async (test) => {
    await test.system.entity(account, 'ada').tell.credit(5)
    await test.advance('20m')
    await test.restart()
    await test.restart({ downFor: '20m' })
    await test.advance('19m')
    t.equal(service.calls, 1)
    await test.advance('2m')
    t.equal(service.calls, 2)
    service.isDown = false
    await test.restart({ downFor: '1h' })
    t.equal(await test.system.entity(account, 'ada').ask.balance(), 5)
  })()
})

for (const [name, retry] of Object.entries({
  'a time': { backoff: '20m' },
  'endless attempts': { attempts: Number.POSITIVE_INFINITY, backoff: '20m' },
  'a shorter backoff': { attempts: 2, backoff: '90s' },
}))
  t.test(`new code with ${name} does not wait out the earlier code's pause`, async (t) => {
    const { account } = bank({ retry: { attempts: 3, backoff: '20m' } })
    const { account: next, service } = bank({ retry })
    await withSystem({ run: [account] }, async (test) => {
      await test.system.entity(account, 'ada').tell.credit(5)
      await test.advance('1m')
      await test.restart({ run: [next] })
      await test.advance('1m')
      t.equal(service.calls, 1)
    })()
  })

for (const when of ['before', 'after'])
  t.test(`a retry ends a pause ${when} a new process has taken it over`, async (t) => {
    const { account, service } = bank({ retry: { attempts: 3, backoff: '1h' } })
    await withSystem({ run: [account] }, async (test) => {
      await test.system.entity(account, 'ada').tell.credit(5)
      await test.advance('1m')
      await test.restart({ run: when === 'before' ? [] : [account] })
      service.isDown = false
      await entityFailures.settle(test.cluster, 'account', 'retry', { id: 'ada' })
      if (when === 'before') await test.restart({ run: [account] })
      await test.advance('1m')
      t.equal(service.calls, 2)
    })()
  })

t.test('a failing timer that has passed a spilled backlog is listed and retried', async (t) => {
  const calls: string[] = []
  const alarm = entity('alarm', {
    partitions: 1,
    concurrency: 1,
    grace: 0,
    retry: { attempts: 3, backoff: '1h' },
    on: {
      async arm() {
        // In virtual time, this handler keeps the only share of `concurrency`, so the other entity's messages spill.
        await new Promise((resolve) => setTimeout(resolve, 200))
        this.timer('ring').after('1s', 'ring')
      },
      note() {},
      ring() {
        calls.push(this.id)
        throw new Error('down')
      },
    },
  })
  const ids = ['a', 'b']
  await withSystem({ run: [alarm] }, async (test) => {
    await test.restart({ run: [] })
    for (const id of ids) await test.system.entity(alarm, id).tell.arm()
    await test.advance('1m')
    for (const id of ids) await test.system.entity(alarm, id).tell.note()
    await test.restart({ run: [alarm] })
    await test.advance('1m')
    t.match(await failuresOf(test, 'alarm'), { blockedCount: 2 })
    await test.restart({ run: [] })
    for (const id of ids) await entityFailures.settle(test.cluster, 'alarm', 'retry', { id })
    await test.restart({ run: [alarm] })
    await test.advance('1m')
    t.strictSame(calls.toSorted(), ['a', 'a', 'b', 'b'])
  })()
})

t.test("'records' waits for the dead letters of messages that follow each other", async (t) => {
  const { account } = bank({ retry: { backoff: '5m' } })
  await withSystem({ run: [account] }, async ({ system, records }) => {
    for (const amount of [1, 2, 3]) await system.entity(account, 'ada').tell.credit(amount)
    t.equal((await records('entity.account.dead-letters')).length, 3)
  })()
})

for (const [retry, first, minutes] of [
  [{}, 0, 60],
  [{}, '1s', 0],
  [{ attempts: 3 }, 0, 0],
] as const)
  t.test(`'records' takes ${minutes} minutes after advance(${first})`, async (t) => {
    const { account } = bank({ retry })
    await withSystem({ run: [account] }, async ({ system, advance, records }) => {
      const beganAt = Date.now()
      await system.entity(account, 'ada').tell.credit(5)
      await advance(first)
      await records('entity.account.inbox')
      t.equal(Math.floor((Date.now() - beganAt) / 60_000), minutes)
    })()
  })

// Beyond 32, the limit on asks within asks ends the cycle. An error of 1 MB comes back without its causes.
for (const [length, padding] of [
  [9, 0],
  [32, 0],
  [40, 0],
  [3, 1_000_000],
] as const)
  t.test(`a deadlock of ${length} entities has three attempts`, async (t) => {
    const ring: EntityDefinition<{ pass(): unknown }> = entity('ring', {
      partitions: 1,
      on: {
        pass(): Promise<unknown> {
          const next = this.entity(ring, `${(Number(this.id) + 1) % length}`)
          return next.ask.pass().catch((error) => {
            throw Object.assign(error, { details: 'x'.repeat(padding) })
          })
        },
      },
    })
    await withSystem({ run: [ring] }, async (test) => {
      await test.system.entity(ring, '0').tell.pass()
      await test.advance('20s')
      t.match(await failuresOf(test, 'ring'), { blockedCount: 0, deadLetters: [{ attempts: 3 }] })
    })()
  })

t.test('what no outage causes has three attempts, and a refusal one', async (t) => {
  const Json = topic('json', { key: codec.string, value: codec.json() })
  type Name = 'refuse' | 'deadlock' | 'nested' | 'state' | 'record' | 'tells' | 'late' | 'imitate'
  const odd: EntityDefinition<Record<Name, () => unknown>> = entity('odd', {
    partitions: 1,
    state: () => ({ value: {} }),
    on: {
      refuse() {
        throw new RefusalError('no funds')
      },
      deadlock(): Promise<unknown> {
        return this.entity(odd, this.id).ask.refuse()
      },
      nested(): Promise<unknown> {
        return this.entity(odd, 'other').ask.deadlock()
      },
      state(state) {
        state.value = () => {}
      },
      record() {
        const value: Record<string, unknown> = {}
        value['self'] = value
        this.send(Json, { key: 'k', value })
      },
      tells() {
        for (;;) this.timer('t').cancel()
      },
      late(state) {
        if (this.attempt <= 5) throw new Error('down')
        state.value = () => {}
      },
      imitate() {
        throw new Error('ACTOR_DEADLOCK: the state cannot be stored')
      },
    },
  })
  const expected = { refuse: 1, deadlock: 3, nested: 3, state: 3, record: 3, tells: 3, late: 8 }
  await withSystem({ run: [odd] }, async (test) => {
    for (const name of [...Object.keys(expected), 'imitate'] as Name[])
      await test.system.entity(odd, name).tell[name]()
    await test.advance('1m')
    const { deadLetters, blocked } = await failuresOf(test, 'odd')
    t.strictSame(Object.fromEntries(deadLetters.map((it) => [it.id, it.attempts])), expected)
    t.match(blocked, [{ id: 'imitate' }])
  })()
})

t.test('a timer that always fails lets messages through after each hour', async (t) => {
  const { account } = bank()
  await withSystem({ run: [account] }, async (test) => {
    const ada = test.system.entity(account, 'ada')
    await ada.ask.creditEvery('1m')
    await test.advance('50m')
    await test.restart()
    t.match((await failuresOf(test)).blocked, [{ message: 'credit' }])
    const read = ada.with({ timeout: '15m' }).ask.balance()
    await test.advance('14m')
    t.equal(await read, 0)
  })()
})

t.test('entities that fail together make few reports', async (t) => {
  const { account } = bank()
  await withSystem({ run: [account] }, async (test) => {
    const ids = Array.from({ length: 500 }, (_, at) => `a${at}`)
    await Promise.all(ids.map((id) => test.system.entity(account, id).tell.credit(1)))
    await test.advance('5s')
    const reports = reportsOf(test)
    t.equal(reports.length, 10)
    t.match(reports.at(-1), /not reported.*entity dead-letters account/)
  })()
})

t.test('an ask that times out names the message that blocks its entity', async (t) => {
  const { account } = bank({ retry: { backoff: '10m' } })
  await withSystem({ run: [account] }, async ({ system, cluster, advance, restart }) => {
    const ada = system.entity(account, 'ada é').with({ timeout: '2s' })
    const named =
      /^ACTOR_ASK_DEADLINE .* blocked by 'credit'.* refused the connection.* entity skip account 'ada é' --blocked$/
    const [, before] = await Promise.all([ada.tell.credit(5), timeoutOf(ada.ask.balance())])
    t.match(before, named)
    t.notMatch(before, /secret/)
    t.match(await timeoutOf(ada.ask.balance()), named)
    await entityFailures.settle(cluster, 'account', 'skip', { id: 'ada é' })
    await advance('1s')
    await restart({ run: [] })
    t.match(await timeoutOf(ada.ask.balance()), /Does a process run/, 'until it is done')
  })()
})

const older = entity('account', { partitions: 1, on: { balance: () => 0, note() {} } })

t.test('an ask names a held message, also if it is that message', async (t) => {
  const { account } = bank()
  await withSystem({ run: [older] }, async ({ system }) => {
    const ada = system.entity(account, 'ada').with({ timeout: '2s' })
    const named = /blocked by 'credit', which waits for other code: .*no handler.* entity skip/
    t.match(await timeoutOf(ada.ask.credit(5)), named)
    t.match(await timeoutOf(ada.ask.balance()), named)
  })()
})

for (const blocked of ['tell', 'timer', 'held'])
  t.test(`a ${blocked} message that is skipped while nothing runs is not executed`, async (t) => {
    const { account, service } = bank({ retry: { backoff: '10m' } })
    await withSystem({ run: [blocked === 'held' ? older : account] }, async (test) => {
      const ada = test.system.entity(account, 'ada')
      await (blocked === 'timer' ? ada.tell.creditEvery('1m') : ada.tell.credit(500))
      await test.advance('61s')
      await test.restart({ run: [] })
      // The skip lies behind several fetches.
      const bob = test.system.entity(account, 'bob')
      await Promise.all(Array.from({ length: 12 }, () => bob.tell.note('x'.repeat(500_000))))
      const pending = async () => (await failuresOf(test)).blocked.map((it) => it.pending)
      t.strictSame(await pending(), [undefined])
      t.equal((await entityFailures.settle(test.cluster, 'account', 'skip', {})).blocked, 1)
      t.strictSame(await pending(), ['skip'])
      Object.assign(service, { isDown: false, calls: 0 })
      await test.restart({ run: [account] })
      t.strictSame([await ada.ask.balance(), service.calls], [0, 0])
      t.match((await failuresOf(test)).deadLetters, [{ message: 'credit', error: /skipped/ }])
    })()
  })

t.test('a skip and a retry pass a backlog that the partition has no room for', async (t) => {
  const calls: string[] = []
  let release = (): void => {}
  const released = new Promise<void>((resolve) => (release = resolve))
  const job = entity('job', {
    partitions: 1,
    concurrency: 1,
    retry: { backoff: '10m' },
    on: {
      fail() {
        calls.push(this.id)
        throw new Error('down')
      },
      wait: (_, _padding: string) => released,
    },
  })
  await withSystem({ run: [job] }, async ({ system, cluster, advance }) => {
    for (const id of ['skipped', 'retried']) await system.entity(job, id).tell.fail()
    await advance('1s')
    for (let left = 75; left > 0; left--)
      await system.entity(job, 'slow').tell.wait('x'.repeat(990_000))
    await entityFailures.settle(cluster, 'job', 'skip', { id: 'skipped' })
    await entityFailures.settle(cluster, 'job', 'retry', { id: 'retried' })
    await new Promise((resolve) => setTimeout(resolve, 5000))
    const { deadLetters } = await entityFailures.list(cluster, 'job', { limit: 9 })
    t.match(deadLetters, [{ id: 'skipped' }])
    release()
    await advance('10s')
    t.strictSame(calls, ['skipped', 'retried', 'retried'], 'each is obeyed once')
  })()
})

t.test('a retry keeps nothing that the failed attempt has computed', async (t) => {
  const seen: unknown[] = []
  const cart = entity('cart', {
    partitions: 1,
    state: () => ({ items: [] as string[] }),
    on: {
      add(state, given: { items: string[] }, again: boolean): void {
        seen.push(structuredClone([given.items, state.items, Object.hasOwn(this, 'mark')]))
        state.items.push('tea')
        given.items.push('changed')
        this.send('added', { value: `${this.attempt}` })
        if (again) this.after('1s', 'add', { items: ['timer'] }, false)
        if (this.attempt > 1) return
        Object.assign(this, { mark: true })
        throw new Error('down')
      },
    },
  })
  await withSystem({ run: [cart] }, async ({ system, advance, records }) => {
    await system.entity(cart, 'c').tell.add({ items: ['tell'] }, true)
    await advance('1m')
    const [told, timed] = [
      [['tell'], [], false],
      [['timer'], ['tea'], false],
    ]
    t.strictSame(seen, [told, told, timed, timed])
    t.strictSame(
      (await records('added')).map(({ value }) => value),
      ['2', '2'],
    )
  })()
})
