// Owners of one partition, each with its machine, against a model of the cluster. Every order of a failure, a stop and
// a take-over is tried, at moments and with delays that a seed chooses.
import { deepStrictEqual, ok } from 'node:assert/strict'
import { searchSize } from '@actorlog/assert/long-tests'
import t from 'tap'
import type { CommitEffect, CommitEvent, Work } from './commit-events.ts'
import { CommitMachine } from './commit-machine.ts'

const MESSAGES = 12
const FAILURES = ['failed', 'refused', 'stored in doubt', 'lost in doubt', 'killed']
const ORDERS = ['012', '021', '102', '120', '201', '210']
const DELAYS_MS = [0, 0, 0, 1, 5, 50, 600, 2000, 6000]

/** Changes what the machine has decided, to show that the model would notice. */
type Bug = (effects: CommitEffect[], event: CommitEvent) => CommitEffect[]

class World {
  now = 0
  epoch = 0
  inboxEnd = 0
  /** What is committed: each application of a message, the changelog's offset and the group's. */
  readonly applied: number[] = []
  stored = { offset: 0, parked: [] as number[] }
  group = 0
  readonly owners: Owner[] = []
  /** The outcome of the next commit. */
  fault: string | undefined
  readonly #agenda: { at: number; run: () => void }[] = []
  #random: number
  readonly bug: Bug

  constructor(seed: number, bug: Bug) {
    this.#random = seed
    this.bug = bug
  }

  below(bound: number): number {
    this.#random = (Math.imul(this.#random, 1664525) + 1013904223) >>> 0
    return Math.floor((this.#random / 2 ** 32) * bound)
  }

  later(run: () => void, ms = DELAYS_MS[this.below(DELAYS_MS.length)] ?? 0): void {
    this.#agenda.push({ at: this.now + ms, run })
  }

  /** Returns false if nothing is left to happen. */
  next(): boolean {
    const first = Math.min(...this.#agenda.map(({ at }) => at))
    const due = this.#agenda.filter(({ at }) => at === first)
    const chosen = due[this.below(due.length)]
    if (chosen === undefined) return false
    this.#agenda.splice(this.#agenda.indexOf(chosen), 1)
    this.now = first
    chosen.run()
    return true
  }
}

class Owner implements Work {
  readonly machine = new CommitMachine({ renewsId: false, offsetIntervalMs: 1000 })
  readonly epoch: number
  readonly mustSave = false
  readonly pace = { latencyMs: 0, usualMs: 0, timeoutMs: 10_000 }
  isStopping = false
  hasWarned = false
  hasEnded = false
  /** Of the messages that it has begun, those that no commit is known to have. */
  readonly unconfirmed = new Set<number>()
  readonly #world: World
  readonly #parked: number[]
  readonly #running = new Set<number>()
  #offset: number
  #done: number[] = []
  #written: number[] = []
  #isDraining = false
  #isStepping = false
  #isWriting = false
  #alarmAt = Number.POSITIVE_INFINITY

  constructor(world: World) {
    this.#world = world
    this.epoch = ++world.epoch
    this.#offset = world.stored.offset
    this.#parked = [...world.stored.parked]
    world.owners.push(this)
    this.dispatch({ type: 'started', owesOffsets: world.group < this.#offset })
  }

  get hasChanges() {
    return this.#done.length > 0
  }
  get isFull() {
    return this.#done.length >= 3
  }
  get offsets() {
    return [BigInt(this.#offset)]
  }
  get isBehind() {
    return false
  }

  get hasBacklog() {
    return this.#offset < this.#world.inboxEnd
  }
  get isRunning() {
    return this.#running.size > 0
  }
  get isWaiting() {
    return this.isRunning
  }

  dispatch(event: CommitEvent): void {
    if (event.type === 'stop' || event.type === 'end') this.isStopping ||= !this.hasEnded
    const effects = this.machine.decide(event, this, this.#world.now)
    for (const effect of this.#world.bug(effects, event)) this.#perform(effect)
  }

  #perform(effect: CommitEffect): void {
    const world = this.#world
    ok(!this.hasEnded, `${effect.type} after the end`)
    if (effect.type === 'step') {
      ok(!this.#isStepping, 'steps beside steps')
      this.#isStepping = true
      world.later(() => this.#step(), world.below(8) === 0 ? 700 : 0)
    } else if (effect.type === 'write') this.#write(effect.withOffsets)
    else if (effect.type === 'reply' && effect.outcome === 'committed') {
      for (const message of this.#written) {
        ok(world.applied.includes(message), 'a reply without a commit')
        this.unconfirmed.delete(message)
      }
    } else if (effect.type === 'save') ok(!this.#isWriting, 'a save during a commit')
    else if (effect.type === 'trim') ok(effect.before <= world.group, 'a trim beyond the group')
    else if (effect.type === 'wake') this.#wake(effect.afterMs)
    else if (effect.type === 'drain') this.#isDraining = true
    else if (effect.type === 'drained') {
      ok(!this.isRunning, 'drained while a handler runs')
      world.later(() => this.dispatch({ type: 'end' }))
    } else if (effect.type === 'warn') this.hasWarned = true
    else if (effect.type === 'finish') {
      ok(!this.#isStepping, 'the end during steps')
      this.hasEnded = true
      const isLoss = this.unconfirmed.size > 0 && effect.failure?.error !== 'killed before'
      if (this.isStopping && isLoss) ok(this.hasWarned, 'a stop that loses work in silence')
    }
  }

  #wake(afterMs: number): void {
    ok(afterMs > 0 && Number.isFinite(afterMs), 'a wake without a time')
    const at = this.#world.now + afterMs
    if (at >= this.#alarmAt) return
    this.#alarmAt = at
    this.#world.later(() => {
      if (this.#alarmAt !== at) return
      this.#alarmAt = Number.POSITIVE_INFINITY
      this.dispatch({ type: 'woken' })
    }, afterMs)
  }

  #step(): void {
    const canBegin = () => !this.#isDraining && (this.#parked.length > 0 || this.hasBacklog)
    if (this.machine.mayStep && !this.isFull && canBegin()) {
      const message = this.#parked.shift() ?? this.#offset++
      this.unconfirmed.add(message)
      if (this.#world.below(3) > 0) this.#done.push(message)
      else {
        this.#running.add(message)
        this.#world.later(() => {
          this.#running.delete(message)
          this.#done.push(message)
          this.dispatch({ type: 'woken' })
        })
      }
    }
    this.#isStepping = false
    this.dispatch({ type: 'stepped', hasMore: canBegin(), tookMs: 0 })
  }

  #write(withOffsets: boolean): void {
    const world = this.#world
    ok(!this.#isWriting && !this.#isStepping, 'a commit beside a commit or steps')
    this.#isWriting = true
    this.#written = this.#done
    this.#done = []
    const commit = { offset: this.#offset, parked: [...this.#running, ...this.#parked] }
    world.later(() => {
      const [isFenced, fault] = [this.epoch < world.epoch, world.fault]
      world.fault = undefined
      if (!isFenced && (fault === undefined || fault === 'stored in doubt')) {
        world.applied.push(...this.#written)
        world.stored = commit
        if (withOffsets) world.group = commit.offset
      }
      world.later(() => {
        this.#isWriting = false
        if (!isFenced && fault === undefined)
          return this.dispatch({ type: 'committed', hasStoredReplies: !withOffsets })
        const outcome = fault?.includes('doubt') ? 'unknown' : 'not-written'
        this.dispatch({ type: 'refused', outcome, error: fault, isFenced })
      })
    })
  }
}

function run(failure: string, order: string, seed: number, bug: Bug = (effects) => effects): void {
  const world = new World(seed, bug)
  const first = new Owner(world)
  const disturbances = [
    () => {
      const error = first.isStopping ? 'killed' : 'killed before'
      if (failure === 'failed' || failure === 'killed') first.dispatch({ type: failure, error })
      else world.fault = failure
    },
    () => first.dispatch({ type: 'stop', timeoutMs: [0, 100, 7000][world.below(3)] ?? 0 }),
    () => new Owner(world),
  ]
  const pass = (events: number) => {
    for (let count = 0; count < events && world.next(); count++);
  }
  const arrive = () => {
    world.inboxEnd++
    for (const owner of world.owners) owner.dispatch({ type: 'woken' })
    if (world.inboxEnd < MESSAGES) world.later(arrive)
  }
  world.later(arrive)
  for (const index of order) {
    pass(world.below(25))
    disturbances[Number(index)]?.()
  }
  for (let restarts = 0; ; restarts++) {
    pass(10_000)
    ok(!world.next() && restarts < 3, 'it never comes to rest')
    if (world.owners.at(-1)?.hasEnded === false) break
    new Owner(world)
  }
  ok(first.hasEnded, 'a stop that never ends')
  const all = Array.from({ length: MESSAGES }, (_, message) => message)
  deepStrictEqual(
    world.applied.toSorted((a, b) => a - b),
    all,
  )
  ok(world.group === MESSAGES, 'the group stays behind')
}

function* cases(seeds: number): Generator<[string, string, number]> {
  for (let seed = 1; seed <= seeds; seed++)
    for (const failure of FAILURES) for (const order of ORDERS) yield [failure, order, seed * 7919]
}

t.test('each message is applied once, and each stop ends and says what it leaves', async (t) => {
  const broken = [...cases(searchSize(100, 1000))].flatMap((each) => {
    try {
      run(...each)
      return []
    } catch (error) {
      return `${each}: ${error}`
    }
  })
  t.strictSame(broken.slice(0, 3), [])
})

const without =
  (type: CommitEffect['type']): Bug =>
  (effects) =>
    effects.filter((effect) => effect.type !== type)
const BUGS: [RegExp, Bug][] = [
  [/in silence/, without('warn')],
  [/stays behind|never ends/, without('wake')],
  [
    /without a commit/,
    (all) => all.map((it) => (it.type === 'reply' ? { ...it, outcome: 'committed' } : it)),
  ],
  [
    /beyond the group/,
    (all) => all.map((it) => (it.type === 'trim' ? { ...it, before: it.before + 1n } : it)),
  ],
  [/during a commit/, (all, { type }) => (type === 'woken' ? [{ type: 'save' }] : all)],
]
for (const [finding, bug] of BUGS)
  t.test(`the model finds ${finding}`, async (t) => {
    const finds = (each: [string, string, number]) => {
      try {
        run(...each, bug)
        return false
      } catch (error) {
        return finding.test(`${error}`)
      }
    }
    t.ok([...cases(20)].some(finds))
  })
