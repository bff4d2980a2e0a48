// The entities, processors and workflows in `system.inspect()`: their partitions, lag, blocked keys and readiness.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import { entity, processor, type SystemView, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { plain, stored } from '../fixtures/blocking.ts'
import { Processing } from '../fixtures/processing.ts'

t.setTimeout(600_000)

/** The first view that passes the test. On a slow machine, any single one may lack an answer. */
function viewWhere(system: System, test: (view: SystemView) => unknown): Promise<SystemView> {
  const look = async (): Promise<SystemView | undefined> => {
    const view = await system.inspect()
    return test(view) ? view : undefined
  }
  return eventually(look, { timeoutMs: 120_000, intervalMs: 20 })
}

const unreadyFor = (system: System, reason: RegExp): Promise<SystemView> =>
  viewWhere(system, ({ programs }) => reason.test(programs[0]?.reason ?? ''))

t.test('a system of plain actors has no programs', async (t) => {
  await using system = await System.start({ workers: 0 })
  t.match(await system.inspect(), { isReady: true, programs: [] })
})

t.test('blocked keys are named, and leave the system ready', async (t) => {
  const processing = await Processing.start()
  await using _cluster = processing.cluster
  const input = await processing.topic('readings', 2)
  const fail = (): never => {
    throw new Error('no map')
  }
  const track = processor('track', { input, process: fail })
  const car = entity('car', { partitions: 1, on: { park: fail } })
  const trip = workflow('trip', { partitions: 1, async run() {} })
  await using system = await processing.system()
  const began = Date.now()
  const running = Promise.all([system.run(track), system.run(car), system.run(trip)])
  t.match(await system.inspect(), {
    isReady: false,
    reason: "The processor 'track' is not ready. It has no assignment from its group yet.",
  })
  await running
  const keys = Array.from({ length: 25 }, (_, at) => ({ key: `k${at}`, value: at }))
  await processing.producer.sendAll(input, keys)
  await system.entity(car, 'c-1').tell.park()
  const newer = entity('car', { partitions: 1, on: { fly() {} } })
  await system.entity(newer, 'c-2').tell.fly()
  const { programs } = await viewWhere(
    system,
    (view) =>
      view.isReady &&
      `${view.programs.map((it) => [it.blockedKeys.count, it.lag])}` === '25,0,2,0,0,0',
  )
  const idle = { worker: 0, lag: 0, reason: undefined }
  t.match(programs, [
    {
      kind: 'processor',
      name: 'track',
      partitions: [0, 1].map((partition) => ({ partition, ...idle })),
    },
    { kind: 'entity', name: 'car', isReady: true },
    { kind: 'workflow', name: 'trip', blockedKeys: { count: 0, keys: [] } },
  ])
  const [ofTrack = [], ofCar = []] = programs.map(({ blockedKeys }) => blockedKeys.keys)
  t.equal(ofTrack.length, 20)
  t.match(ofTrack[0], { key: /^k\d+$/, status: 'retrying', handler: 'process', error: 'no map' })
  t.match(
    ofCar.toSorted((a, b) => a.key.localeCompare(b.key)),
    [
      { key: 'c-1', status: 'retrying', handler: 'park', error: 'no map' },
      { key: 'c-2', status: 'held', handler: 'fly' },
    ],
  )
  t.ok([...ofTrack, ...ofCar].every(({ since }) => since >= began && since <= Date.now()))
})

t.test('the lag is that of the input, and unknown while the brokers are down', async (t) => {
  const processing = await Processing.start()
  await using cluster = processing.cluster
  const input = await processing.topic('jobs')
  let release = (): void => {}
  const gate = new Promise<void>((resolve) => {
    release = resolve
  })
  await using system = await processing.system()
  await processing.producer.sendAll(
    input,
    [1, 2, 3, 4].map((value) => ({ key: 'k', value })),
  )
  await system.run(processor('work', { input, process: () => gate }))
  t.match(await viewWhere(system, ({ programs }) => programs[0]?.lag === 3), { isReady: true })
  release()
  await cluster.until.lag('work', 0)
  await cluster.chaos.pause(1)
  t.match(await unreadyFor(system, /no answer from the leader of 'jobs'/), {
    isReady: false,
    programs: [{ lag: undefined, blockedKeys: { count: 0 } }],
  })
  await cluster.chaos.resume(1)
  t.match(await viewWhere(system, (view) => view.isReady), { programs: [{ lag: 0 }] })
})

t.test('a partition that keeps failing has its error', async (t) => {
  const processing = await Processing.start()
  await using _cluster = processing.cluster
  const input = await processing.topic('sales')
  const windowed = (size: '1m' | '2m') =>
    processor('sums', { input, window: { size }, process() {} })
  await using system = await processing.system()
  const first = await system.run(windowed('1m'))
  await processing.producer.send(input, { key: 'k', value: 1 })
  await processing.cluster.until.lag('sums', 0)
  await first.close()
  t.same((await system.inspect()).programs, [])
  await system.run(windowed('2m'))
  t.match(await unreadyFor(system, /^Partition 0 keeps failing: .*windows of 60000 ms/), {
    isReady: false,
    programs: [{ lag: undefined, blockedKeys: { count: undefined } }],
  })
})

t.test('it answers while a worker is blocked', async (t) => {
  const processing = await Processing.start()
  await using _cluster = processing.cluster
  await using system = await processing.system({ workers: 1, blockedTimeout: '10m' })
  await system.run(stored)
  await viewWhere(system, (view) => view.isReady)
  const gate = new Int32Array(new SharedArrayBuffer(4))
  await system
    .spawn(plain, 'blocker', { input: undefined })
    .then((ref) => Object(ref).tell.now(gate))
  t.match(await unreadyFor(system, /^Partition 0 is on thread 1, which is blocked\.$/), {
    isReady: false,
    programs: [{ partitions: [{ worker: 1 }], lag: undefined, blockedKeys: { count: undefined } }],
  })
  Atomics.store(gate, 0, 1)
  Atomics.notify(gate, 0)
  t.match(await viewWhere(system, (view) => view.isReady), { programs: [{ lag: 0 }] })
})

t.test('a module that cannot be imported is the reason', async (t) => {
  const source = `
    import { readFileSync } from 'node:fs'
    import { entity } from '${new URL('../../../../actorlog/src/actors.ts', import.meta.url)}'
    if (readFileSync(new URL('./fault', import.meta.url), 'utf8')) throw new Error('no database')
    export const account = entity('account', { module: import.meta.url, partitions: 1, on: { add() {} } })`
  const folder = t.testdir({ 'account.mjs': source, fault: '' })
  const { account } = await import(pathToFileURL(join(folder, 'account.mjs')).href)
  const processing = await Processing.start()
  await using _cluster = processing.cluster
  await using system = await processing.system({ workers: 1 })
  await system.run(account)
  writeFileSync(join(folder, 'fault'), 'yes')
  await system.killWorker(1)
  t.match(await unreadyFor(system, /^No worker thread can import its module/), { isReady: false })
  writeFileSync(join(folder, 'fault'), '')
  t.match(await viewWhere(system, (view) => view.isReady), {
    programs: [{ partitions: [{ worker: 1 }] }],
  })
})
