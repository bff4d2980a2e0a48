// The order of children's first turns: small trees, siblings in order, and nobody left waiting.
import { eventually } from '@actorlog/assert/eventually'
import t, { type Test } from 'tap'
import { type ActorDefinition, actor, System } from '../index.ts'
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
  const turns = new FirstTurns(runQueue)
  const counts = { waiting: 0, most: 0, ran: 0 }
  const spawn = (depth: number, run: () => void, isSuccessor = false) => {
    counts.most = Math.max(counts.most, ++counts.waiting)
    const child = {
      run() {
        counts.waiting--
        counts.ran++
        run()
      },
    }
    turns.add(Object.assign(child, { depth, isSuccessor }))
  }
  const tree = (depth: number, last: number, branches: Branches) => {
    for (let at = 0; depth <= last && at < branches(depth); at++)
      spawn(depth, () => tree(depth + 1, last, branches))
  }
  const runUntil = (isDone = () => false) => {
    while (!isDone() && counts.ran < 500_000 && tasks.length > 0) tasks.shift()?.run()
  }
  return { runQueue, turns, counts, spawn, tree, runUntil }
}

for (const [shape, last, branches, total] of [
  ['ten branches', 4, () => 10, 11_110],
  ['two branches', 13, () => 2, 16_382],
  ['one and ten branches in turn', 8, (depth: number) => (depth % 2 === 0 ? 10 : 1), 12_221],
] as const)
  t.test(`few children of a tree with ${shape} wait at a time`, async (t) => {
    const { turns, counts, tree, runUntil } = queue()
    tree(1, last, branches)
    runUntil()
    t.same([counts.ran, turns.isEmpty], [total, true])
    t.ok(counts.most < 300, `${counts.most} have waited`)
  })

t.test('a tree that is too large to end starves no earlier child', async (t) => {
  const { counts, spawn, tree, runUntil } = queue()
  let begun = 0
  spawn(1, () => tree(2, 50, () => 2))
  for (let at = 0; at < 19; at++) spawn(1, () => begun++)
  runUntil(() => begun === 19)
  t.equal(begun, 19, `after ${counts.ran} turns`)
})

for (const [backlog, depths] of [
  [8, 1],
  [2000, 1],
  [40, 6],
] as const)
  t.test(`${backlog} short-lived children at ${depths} depths do not hold up others`, async (t) => {
    const { counts, spawn, runUntil } = queue()
    const again = (depth: number) => spawn(depth, () => again(depth), true)
    for (let at = 0; at < backlog * depths; at++) again(2 + (at % depths))
    let begun = 0
    for (let at = 0; at < 1000; at++) spawn(1, () => begun++)
    runUntil(() => begun === 1000)
    t.ok(counts.ran < 10_000, `${counts.ran} turns`)
  })

t.test('beside a slow actor, a tree waits for few of its turns', async (t) => {
  const { runQueue, counts, tree, runUntil } = queue()
  let slowTurns = 0
  const slow = {
    run() {
      slowTurns++
      runQueue.now += 50
      runQueue.add(slow)
    },
  }
  runQueue.add(slow)
  tree(1, 4, () => 10)
  runUntil(() => counts.ran === 11_110)
  t.ok(slowTurns < 20, `${slowTurns} turns`)
})

t.test('a tree of actors stays small, and its siblings begin in order', async (t) => {
  useClock(t, () => 1)
  await using system = await System.start({ workers: 0 })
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
  await using system = await System.start({ workers: 0 })
  const child = actor('child', { on: { ping() {} } })
  let [isOn, turns] = [true, 0]
  const hog = () => {
    now += 4
    turns++
    if (isOn) setImmediate(hog)
  }
  const parent = actor('parent', {
    on: {
      async fanOut() {
        const children = Array.from({ length: 4000 }, (_, at) => this.spawn(child, `${at}`))
        setImmediate(hog)
        await Promise.all(children.map((each) => each.ask.ping()))
      },
    },
  })
  await (await system.spawn(parent, 'p')).ask.fanOut()
  isOn = false
  t.ok(turns < 12, `${turns} turns`)
})

for (const [how, backlog] of [
  ['has had no message', 0],
  ['still waits for its first turn', 2000],
] as const)
  t.test(`on a busy thread, siblings restart in order although one ${how}`, async (t) => {
    let now = 0
    useClock(t, () => (now += 0.001))
    await using system = await System.start({ workers: 0 })
    system.watch(() => {})
    const starts: string[] = []
    const turns: string[] = []
    const child = actor('child', {
      start() {
        starts.push(this.id)
      },
      on: {
        spin() {
          turns.push(this.id)
          if (turns.length < 100) void this.self.tell.spin()
        },
        ping() {},
        fail: () => Promise.reject(new Error('broken')),
      },
    })
    const busy: ActorDefinition = actor('busy', {
      on: {
        spin() {
          if (turns.length < 100) void this.self.tell.spin()
        },
      },
    })
    const parent = actor('parent', {
      strategy: 'one-for-all',
      start() {
        for (const id of ['a', 'b', 'c']) this.spawn(child, id)
      },
      on: {
        children() {
          return ['a', 'b', 'c'].map((id) => this.child(child, id))
        },
      },
    })
    const crowd = actor('crowd', {
      on: {
        fill() {
          for (let at = 0; at < backlog; at++) void this.spawn(busy, `${at}`).tell.spin()
        },
      },
    })
    const [a, b, c] = await (await system.spawn(parent, 'p')).ask.children()
    await Promise.all([b?.ask.ping(), c?.ask.ping()])
    const others = await Promise.all(
      Array.from({ length: 40 }, (_, at) => system.spawn(busy, `${at}`)),
    )
    for (const each of others) void each.tell.spin()
    await (await system.spawn(crowd, 'crowd')).ask.fill()
    if (backlog > 0) void a?.tell.ping()
    void c?.tell.fail()
    await eventually(() => starts.length === 6)
    t.same(starts.join(''), 'abcabc')
    for (const each of [a, b]) void each?.tell.spin()
    await eventually(() => turns.length >= 100)
    t.notMatch(turns.join(''), /aa|bb/, 'each is in the run queue once')
  })
