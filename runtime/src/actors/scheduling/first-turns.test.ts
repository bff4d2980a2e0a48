// Children's first turns keep a tree small, keep siblings in order, and let other actors run.
import { eventually } from '@actorlog/assert/eventually'
import t, { type Test } from 'tap'
import { type ActorDefinition, actor, PlainSystem, type Ref } from '../index.ts'
import { ChildTurns } from './child-turns.ts'
import { FirstTurns } from './first-turns.ts'
import type { Task } from './run-queue.ts'

type Branches = (depth: number) => number

/** Not `t.capture`, which would record each of very many calls. */
function useClock(t: Test, now: () => number): void {
  performance.now = now
  t.teardown(() => Reflect.deleteProperty(performance, 'now'))
}

/** A run queue without rounds. Its clock moves only when a task moves it. */
function queue() {
  const tasks: Task[] = []
  const runQueue = { now: 0, useWholeSlice() {}, add: (task: Task) => void tasks.push(task) }
  const all = new FirstTurns(runQueue)
  const counts = { waiting: 0, most: 0, ran: 0 }
  const top = () => new ChildTurns(all, undefined)
  const spawn = (parent: ChildTurns, run: (own: ChildTurns) => void, handled = 1) => {
    counts.most = Math.max(counts.most, ++counts.waiting)
    const child = {
      run() {
        counts.waiting--
        counts.ran++
        run(new ChildTurns(all, turn))
      },
    }
    const turn = parent.add(child, handled)
  }
  const tree = (
    parent: ChildTurns,
    last: number,
    branches: Branches,
    depth = 1,
    ran = () => {},
  ) => {
    for (let at = 0; depth <= last && at < branches(depth); at++)
      spawn(parent, (own) => {
        ran()
        tree(own, last, branches, depth + 1, ran)
      })
  }
  const runUntil = (isDone = () => false) => {
    while (!isDone() && counts.ran < 500_000 && tasks.length > 0) tasks.shift()?.run()
  }
  return { runQueue, counts, top, spawn, tree, runUntil }
}

for (const [shape, last, branches, total] of [
  ['ten branches', 4, () => 10, 11_110],
  ['two branches', 13, () => 2, 16_382],
  ['one and ten branches in turn', 8, (depth: number) => (depth % 2 === 0 ? 10 : 1), 12_221],
] as const)
  t.test(`few children of a tree with ${shape} wait at a time`, async (t) => {
    const { counts, top, tree, runUntil } = queue()
    tree(top(), last, branches)
    runUntil()
    t.equal(counts.ran, total)
    t.ok(counts.most < 500, `${counts.most} have waited`)
  })

t.test('a branch that is too large to end starves no earlier child', async (t) => {
  const { counts, top, spawn, tree, runUntil } = queue()
  let begun = 0
  spawn(top(), (parent) => {
    spawn(parent, (own) => tree(own, 50, () => 2))
    for (let at = 0; at < 60; at++) spawn(parent, () => begun++)
  })
  runUntil(() => begun === 60)
  t.equal(begun, 60, `after ${counts.ran} turns`)
})

t.test('a large tree does not hold up another one', async (t) => {
  const { counts, top, tree, runUntil } = queue()
  tree(top(), 50, () => 2)
  runUntil(() => counts.ran > 500)
  let ran = 0
  tree(
    top(),
    3,
    () => 10,
    1,
    () => ran++,
  )
  runUntil(() => ran === 1110)
  t.ok(counts.ran < 5000, `${counts.ran} turns`)
})

t.test('an actor that has lost a child has a tree of its own', async (t) => {
  const { counts, top, spawn, tree, runUntil } = queue()
  const root = top()
  let service = root
  spawn(root, (own) => {
    service = own
  })
  tree(root, 50, () => 2)
  runUntil(() => counts.ran > 500)
  service.childEnded()
  let ran = 0
  tree(
    service,
    2,
    () => 20,
    1,
    () => ran++,
  )
  runUntil(() => ran === 420)
  t.ok(counts.ran < 3000, `${counts.ran} turns`)
})

t.test('each message of a top begins a tree of its own', async (t) => {
  const { counts, top, spawn, tree, runUntil } = queue()
  const server = top()
  spawn(server, (own) => tree(own, 50, () => 8), 1)
  runUntil(() => counts.ran > 500)
  let ran = 0
  spawn(
    server,
    (own) =>
      tree(
        own,
        1,
        () => 40,
        1,
        () => ran++,
      ),
    2,
  )
  runUntil(() => ran === 40)
  t.ok(counts.ran < 1000, `${counts.ran} turns`)
})

t.test('beside a slow actor, a tree waits for few of its turns', async (t) => {
  const { runQueue, counts, top, tree, runUntil } = queue()
  let slowTurns = 0
  const slow = {
    run() {
      slowTurns++
      runQueue.now += 50
      runQueue.add(slow)
    },
  }
  runQueue.add(slow)
  tree(top(), 4, () => 10)
  runUntil(() => counts.ran === 11_110)
  t.ok(slowTurns < 20, `${slowTurns} turns`)
})

/** Spawns the child of a new actor, so that the first turns of its own children may be held. */
async function spawnBelow(system: PlainSystem, definition: ActorDefinition): Promise<Ref> {
  const top = actor('top', {
    on: {
      async spawn() {
        const child = this.spawn(definition, 'child')
        await child.ask.ping()
        return child
      },
    },
  })
  return await (await system.spawn(top, 'top')).ask.spawn()
}

for (const when of ['later', 'in the same turn'])
  t.test(`children take their first turns before their parent fails ${when}`, async (t) => {
    useClock(t, () => 1)
    await using system = await PlainSystem.start({ workers: 0 })
    system.watch(() => {})
    let sent = 0
    const mail = actor('mail', { on: { send: () => void sent++ } })
    const dispatcher: ActorDefinition = actor('dispatcher', {
      on: {
        ping() {},
        dispatch() {
          for (let at = 0; at < 500; at++) void this.spawn(mail, `${at}`).tell.send()
        },
        fail: () => Promise.reject(new Error('broken')),
      },
    })
    const { ask } = await spawnBelow(system, dispatcher)
    const dispatched = ask.dispatch()
    if (when === 'later') await dispatched
    await t.rejects(ask.fail(), { code: 'ACTOR_FAILED' })
    t.equal(sent, 500)
  })

t.test('a tree of actors stays small, and its siblings begin in order', async (t) => {
  useClock(t, () => 1)
  await using system = await PlainSystem.start({ workers: 0 })
  let [alive, most] = [0, 0]
  const misplaced: string[] = []
  const begun = new Map()
  const node: ActorDefinition = actor('node', {
    state: () => {
      most = Math.max(most, ++alive)
    },
    on: {
      async count(_, levels: number): Promise<number> {
        const place = begun.get(this.parent) ?? 0
        begun.set(this.parent, place + 1)
        if (this.id !== `${place}`) misplaced.push(this.id)
        const length = levels === 0 ? 0 : 6
        const counts = await Promise.all(
          Array.from({ length }, (_, at) => this.spawn(node, `${at}`).ask.count(levels - 1)),
        )
        this.stop()
        return counts.reduce((sum, each) => sum + each, 1)
      },
    },
    stop: () => void alive--,
  })
  t.equal(await (await system.spawn(node, '0')).ask.count(5), 9331)
  t.same(misplaced, [])
  t.ok(most < 600, `${most} have lived at a time`)
})

t.test('beside slow work on the event loop, children get whole slices', async (t) => {
  let now = 0
  useClock(t, () => (now += 0.001))
  await using system = await PlainSystem.start({ workers: 0 })
  const child = actor('child', { on: { ping() {} } })
  let [isOn, turns] = [true, 0]
  const hog = () => {
    now += 4
    turns++
    if (isOn) setImmediate(hog)
  }
  const parent: ActorDefinition = actor('parent', {
    on: {
      ping() {},
      async fanOut() {
        const children = Array.from({ length: 4000 }, (_, at) => this.spawn(child, `${at}`))
        setImmediate(hog)
        await Promise.all(children.map((each) => each.ask.ping()))
      },
    },
  })
  await (await spawnBelow(system, parent)).ask.fanOut()
  isOn = false
  t.ok(turns < 12, `${turns} turns`)
})

t.test('siblings restart in order, although some still wait for their first turns', async (t) => {
  let now = 0
  useClock(t, () => (now += 0.001))
  await using system = await PlainSystem.start({ workers: 0 })
  system.watch(() => {})
  const ids = Array.from({ length: 5000 }, (_, at) => `${at}`)
  const starts: string[] = []
  const child = actor('child', {
    start() {
      starts.push(this.id)
    },
    on: { ping() {}, fail: () => Promise.reject(new Error('broken')) },
    supervise: { backoff: 1 },
  })
  const parent: ActorDefinition = actor('parent', {
    strategy: 'one-for-all',
    on: {
      ping() {},
      fill() {
        for (const [at, id] of ids.entries()) {
          const { tell } = this.spawn(child, id)
          if (at % 2 === 0) void (at === 0 ? tell.fail() : tell.ping())
        }
      },
    },
  })
  await (await spawnBelow(system, parent)).ask.fill()
  await eventually(() => starts.length === 2 * ids.length)
  t.equal(starts.join(), [...ids, ...ids.slice(1), '0'].join(), 'the failed one has a back-off')
})
