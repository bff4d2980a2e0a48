// Errors that a handler leaves behind, and handlers that end their thread. The test runner has listeners of its own
// for the former, so they happen in a process.

import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { isAboutSpeed } from '../api/events.ts'
import { fatal } from '../fixtures/fatal-actor.ts'
import { careless } from '../fixtures/refusing.ts'
import { type ActorEvent, messageOf, PlainSystem, type Ref } from '../index.ts'

const PROGRAM = fileURLToPath(new URL('../fixtures/stray-program.ts', import.meta.url))
const TRACED = 'a: awaited late\nrejected: thrown\nc: after the end\nd: not awaited\n'

const run = (flags: string[], ...words: string[]) =>
  spawnSync(process.execPath, [...flags, PROGRAM, ...words], {
    encoding: 'utf8',
    env: { ...process.env, NODE_OPTIONS: '' },
  })

t.test("a handler's errors are traced to it, and the program's own still end it", async (t) => {
  for (const { status, stdout, stderr } of [
    run([], 'rejection'),
    run(['--unhandled-rejections=strict'], 'exception'),
  ]) {
    t.same([status, stdout], [1, TRACED])
    t.match(stderr, /^Error: own$/m)
    t.notMatch(stderr, /Warning/)
  }
})

t.test("the program's listeners get only its own errors", async (t) => {
  const { status, stdout } = run([], 'rejection', 'listens')
  t.same([status, stdout], [0, `${TRACED}listener: own\n`])
})

t.test('a call that keeps ending its thread is refused, and no other', async (t) => {
  await using system = await PlainSystem.start({ workers: 1 })
  let restarted = (): void => {}
  system.watch(({ type }) => type === 'workerRestarted' && restarted())
  const ref: Ref = await system.spawn(fatal, 'a', { supervise: 'resume' })
  for (let deaths = 0; deaths < 3; deaths++) {
    const isBack = new Promise<void>((resolve) => {
      restarted = resolve
    })
    await t.rejects(ref.ask['handle']('poison'), { code: 'ACTOR_DEAD' })
    await isBack
  }
  t.match(
    await ref.ask['handle']('poison').catch(messageOf),
    /'pay' of order\/a is not called, .* died in it 2 times: the thread exited with code 3/,
  )
  t.equal(await ref.ask['handle']('fine'), 'fine')
})

t.test("a plain actor's stray errors are reported, and end no thread", async (t) => {
  await using system = await PlainSystem.start({ workers: 1 })
  const events: ActorEvent[] = []
  system.watch((event) => isAboutSpeed(event) || events.push(event))
  const ref: Ref = await system.spawn(careless, 'a')
  await ref.ask.add(5)
  const ways = ['rejection', 'timer', 'microtask', 'emitter']
  for (const [at, way] of ways.entries()) {
    await ref.ask[way]()
    await eventually(() => events.length > at, { intervalMs: 1 })
  }
  t.equal(await ref.ask.add(0), 5)
  t.match(
    events,
    ways.map((message) => ({ type: 'actorFailed', name: 'worker', id: '1', error: { message } })),
  )
})

t.test('a broken invariant of the library is no stray error, and ends its thread', async (t) => {
  await using system = await PlainSystem.start({ workers: 1 })
  const event = new Promise((resolve) =>
    system.watch((event) => isAboutSpeed(event) || resolve(event)),
  )
  const ref: Ref = await system.spawn(careless, 'a')
  await ref.ask.invariant()
  t.match(await event, { type: 'workerDied', reason: /the library is in order/ })
})

t.test(
  'a callback that throws fails the waiting handler that has set it, and no other',
  async (t) => {
    await using system = await PlainSystem.start({ workers: 1 })
    system.watch(() => {})
    const pool: Ref = await system.pool(careless, 'pool', { size: 2 })
    const jobs = ['1', '{bad', '2', '3'].map((text) => pool.ask.parse(text))
    t.match(await Promise.allSettled(jobs), [
      { value: 1 },
      { reason: { code: 'ACTOR_FAILED', cause: { name: 'SyntaxError' } } },
      { value: 2 },
      { value: 3 },
    ])
  },
)
