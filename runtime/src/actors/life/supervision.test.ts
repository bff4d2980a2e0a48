// Supervision by the error, the reasons of a stop, and siblings that restart together.
import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { failing } from '../fixtures/later.ts'
import { actor, PlainSystem, type Ref, type Supervise } from '../index.ts'

const system = await PlainSystem.start({ workers: 1 })
system.watch(() => {})
t.teardown(() => system.close())
const lines: string[] = []
const logger = actor('log', {
  on: {
    add: (_, line: string) => void lines.push(line),
    watch(_, ref: Ref) {
      this.watch(ref)
    },
  },
  terminated(_, { id }) {
    lines.push(`watched ${id} ${this.stopReason?.type} ${this.stopReason?.error}`)
  },
})
const log = await system.spawn(logger, 'log', { worker: 0 })
const logged = async (count: number) => {
  await eventually(() => lines.length >= count)
  return lines.splice(0)
}

t.test('the error decides, and the hooks learn the reason', async (t) => {
  const ref = await system.spawn(failing, 'a', { input: log })
  await log.ask.watch(ref)
  const counts = [await ref.ask.next()]
  for (const directive of ['resume', 'restart', 'nonsense', 'stop']) {
    await t.rejects(ref.ask.fail(directive))
    counts.push(await ref.ask.next().catch(() => 0))
  }
  t.same(counts, [1, 2, 1, 1, 0])
  t.same(await logged(4), ['a failed', 'a failed', 'a failed', 'watched a failed Error: stop'])
  const supervise = { decide: () => undefined }
  await t.rejects(system.spawn(failing, 'b', { input: log, supervise }), /into the definition/)
})

t.test('a watcher learns of a stop, and of a dead thread', async (t) => {
  const spawn = (id: string) => system.spawn(failing, id, { input: log, supervise: 'stop' })
  const [stopped, killed] = [await spawn('c'), await spawn('d')]
  for (const ref of [stopped, killed]) await log.ask.watch(ref)
  await system.stop(stopped)
  await system.killWorker(1)
  t.same(await logged(3), [
    'c stopped',
    'watched c stopped undefined',
    'watched d worker-died undefined',
  ])
})

async function family(
  strategy: 'one-for-one' | 'one-for-all' | 'rest-for-one',
  supervise: Supervise = 'restart',
) {
  const definition = actor('parent', {
    strategy,
    supervise,
    state: (_: undefined, context) =>
      [...'xyz'].map((id) => context.spawn(failing, id, { input: log })),
    on: { children: (children) => children },
  })
  const parent = await system.spawn(definition, `${strategy} ${supervise}`, { worker: 0 })
  const children = await parent.ask.children()
  const counts = () => Promise.all(children.map((child) => child.ask.next()))
  await counts()
  return { parent, counts, fail: async (directive: string) => children[1]?.ask.fail(directive) }
}

for (const [strategy, expected, ends] of [
  ['one-for-one', [2, 1, 2], ['y failed']],
  ['rest-for-one', [2, 1, 1], ['z sibling-failed', 'y failed']],
  ['one-for-all', [1, 1, 1], ['z sibling-failed', 'x sibling-failed', 'y failed']],
] as const)
  t.test(`${strategy} restarts its children, whose refs stay valid`, async (t) => {
    const { counts, fail } = await family(strategy)
    await t.rejects(fail('restart'))
    t.same([await counts(), await logged(ends.length)], [expected, ends])
  })

t.test('a parent decides about the error that its child escalates', async (t) => {
  const { parent, fail } = await family('one-for-one', { decide: () => 'stop' })
  await log.ask.watch(parent)
  await t.rejects(fail('escalate'))
  t.match(await logged(4), [
    'z parent-failed',
    'y failed',
    'x parent-failed',
    /failed Error: escalate$/,
  ])
})

t.test('only a watcher that asks hears of restarts, with their reasons', async (t) => {
  const heard: string[] = []
  const curious = actor('curious', {
    supervise: 'resume',
    on: {
      watch(_, ref: Ref, options: object) {
        this.watch(ref, options)
      },
      unwatch(_, ref: Ref) {
        this.unwatch(ref)
      },
    },
    terminated() {},
    async restarted(_, ref) {
      heard.push(`${this.id} ${await ref.ask.next()} ${this.stopReason?.type}`)
    },
  })
  const ref = await system.spawn(failing, 'watched', { input: log })
  for (const id of ['asks', 'plain', 'leaves']) {
    const { ask } = await system.spawn(curious, id, { worker: 0 })
    await t.rejects(ask.watch(ref, { restart: true }), /no option 'restart'/)
    await ask.watch(ref, { restarts: id !== 'plain' })
    if (id === 'leaves') await ask.unwatch(ref)
  }
  await t.rejects(ref.ask.fail('restart'))
  await eventually(() => heard.length > 0)
  await system.killWorker(1)
  await eventually(() => heard.length > 1)
  t.same(heard, ['asks 1 failed', 'asks 1 worker-died'])
})
