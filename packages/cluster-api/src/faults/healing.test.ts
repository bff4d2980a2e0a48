// Healing a fault releases what it still holds. Each fault here would hold for longer than the test may take.

import { eventually } from '@actorlog/assert/eventually'
import type { FaultSpec } from '@actorlog/fault-injector'
import t from 'tap'
import { Lab, timed, type Wire } from './fixtures/lab.ts'

const HOUR = 3_600_000

const clients = { links: { from: { broker: 1 }, to: 'clients' } }
const peers = { links: { from: { broker: 1 }, to: { broker: 2 } } }
const metadata = { calls: { api: 'Metadata', clientId: 'lab' } }
const disk = { disk: { broker: 1 }, topic: 'synced' }

/** Resolves to true once its work has got through. */
type Work = (lab: Lab, wire: Wire) => Promise<boolean>

/** The responses to three requests arrive in their order. */
const asks: Work = async (_, wire) => {
  await Promise.all([wire.metadata(), wire.metadata(), wire.metadata()])
  return wire.ids.join() === '1,2,3,4'
}
const writes =
  (topic: string): Work =>
  async (lab, wire) =>
    (await wire.produce(lab.batch, topic))?.errorCode === 0
const closes: Work = async (_, wire) => {
  wire.socket.end()
  await wire.closed
  return true
}
const writtenTwice: Work = async (lab, wire) => {
  const before = await lab.end('synced')
  await wire.produce(lab.batch, 'synced')
  return await eventually(async () => (await lab.end('synced')) === before + 2)
}

const cases: readonly (readonly [string, unknown, FaultSpec['params'], Work])[] = [
  ['delay', clients, { ms: HOUR }, asks],
  ['delay', peers, { ms: HOUR }, writes('orders')],
  ['jitter', clients, { shape: 'uniform', msMax: 100 * HOUR }, asks],
  ['reorder', peers, { rate: 1, windowMs: 100 * HOUR }, writes('orders')],
  ['bandwidth-cap', clients, { bytesPerSecond: 1, queueMs: HOUR }, asks],
  ['clog', clients, { ms: HOUR }, asks],
  ['clog', peers, { ms: HOUR }, writes('orders')],
  ['slow-close', clients, { ms: HOUR }, closes],
  ['slicer', clients, { sizeBytes: 1, gapMs: HOUR }, asks],
  ['ancient-packet', peers, { rate: 1, ageMs: HOUR, countMax: 100 }, writes('orders')],
  ['executed-twice', { calls: { api: 'Produce' } }, { gapMs: HOUR }, writtenTwice],
  ['delayed-request', metadata, { ms: HOUR }, asks],
  ['delayed-answer', metadata, { ms: HOUR }, asks],
  ['late-answers', undefined, { ms: HOUR, rate: 1 }, asks],
  ['slow-commits', undefined, { ms: HOUR, lostRate: 0 }, (_, wire) => wire.commit().then(Boolean)],
  ['slow-disk', disk, { operation: 'write', ms: 100 * HOUR, rate: 1 }, writes('synced')],
  ['sync-stall', disk, { ms: HOUR }, writes('synced')],
  ['blocked-loop', { broker: 1 }, { ms: HOUR, gapMs: HOUR }, asks],
  ['slow', { broker: 1 }, { factor: HOUR }, asks],
]

t.setTimeout(300_000)

for (const threads of [false, true]) {
  t.test(threads ? 'on threads' : 'on one thread', { timeout: 150_000 }, async (t) => {
    const lab = await Lab.start({ threads })
    const { chaos } = lab.cluster
    t.teardown(() => lab.close())
    await lab.topic('synced', [1], { 'flush.messages': '1' })

    /** Begins the work, and resolves once the fault holds it. */
    const held = async (spec: object, work: Work) => {
      const wire = await lab.usedWire()
      const fault = await chaos.inject({ kind: '', seed: 1, ...spec })
      let isDone = false
      const done = work(lab, wire).then((isRight) => (isDone = isRight))
      await eventually(() => fault.fired > 0)
      return { fault, done, isDone: () => isDone }
    }

    for (const [kind, target, params, work] of cases) {
      const { fault, isDone } = await held({ kind, target, params }, work)
      await fault.heal()
      t.ok(await eventually(isDone), kind)
    }

    const late = { kind: 'delayed-answer', target: metadata, params: { ms: HOUR } }
    const timedOut = await held({ ...late, for: 100 }, asks)
    t.ok(await eventually(timedOut.isDone), 'a fault that heals after its time')

    const once = { ...late, times: 1 }
    const ms = await timed(async () => (await held({ ...once, params: { ms: 300 } }, asks)).done)
    t.ok(ms >= 295, 'a fault that has used up its `times` delays for the whole time')

    const [first, second] = [await held(once, asks), await held(once, asks)]
    await eventually(() => chaos.list().length === 0)
    await first.fault.heal()
    t.ok(await eventually(first.isDone), 'until it is healed')
    await lab.wire().metadata()
    t.notOk(second.isDone(), 'healing one fault releases nothing of another')
    await chaos.healAll()
    t.ok(await eventually(second.isDone), 'healing all reaches a fault that is no longer listed')
  })
}
