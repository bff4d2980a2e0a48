// Connects the parts of a worker: the actors' core, its wire and mesh, its arena, its loop. To the core this is the
// `ThreadHost`, to the supervisor the `WorkerControl`.

import { getHeapStatistics } from 'node:v8'
import { isError, textOf } from '@actorlog/io-node/errors'
import { Sleeper } from 'sharedarraybuffer-ringbuffer'
import type { AnyRef, ReplyTo } from '../actor.ts'
import { Arena } from '../arena/arena.ts'
import type {
  ActorFailure,
  Admission,
  AnyMessage,
  AskEnvelope,
  ControlMessage,
  ThreadHost,
} from '../core/control.ts'
import { ThreadCore } from '../core/thread-core.ts'
import { ActorError } from '../errors.ts'
import type {
  ActorDetail,
  ActorEntry,
  ThreadListing,
  ThreadLoad,
  TraceFilter,
  TracePage,
} from '../inspection/reports.ts'
import type { ThreadInspector } from '../inspection/thread-inspector.ts'
import { KindTable } from '../kinds.ts'
import { RandomKey } from '../random/keyed-random.ts'
import { CheckUps } from './check-ups.ts'
import { Loans } from './codec-memory.ts'
import type {
  SpawnAnswer,
  SpawnOrder,
  ThreadInspection,
  WorkerControl,
  WorkerInit,
  WorkerReport,
} from './control-plane.ts'
import { endThread } from './end-thread.ts'
import type { FaultCounts, LinkFaults } from './link-faults.ts'
import { Mesh } from './mesh.ts'
import * as onDemand from './on-demand.ts'
import { waitAtGate } from './pause-gate.ts'
import { RecordWriter } from './record-writer.ts'
import { ThreadArena } from './thread-arena.ts'
import { openDoors, type ThreadModule } from './thread-module.ts'
import type { PeerMemory } from './topology.ts'
import { TurnLoop } from './turn-loop.ts'
import { Vitals } from './vitals.ts'
import { Wire } from './wire.ts'

/** One worker's actors and everything that supports them. */
export class WorkerHost implements ThreadHost, WorkerControl {
  readonly core: ThreadCore
  readonly turnsAtOnce = true
  readonly #init: WorkerInit
  readonly #report: (report: WorkerReport) => void
  readonly #arena: Arena
  readonly #wire: Wire
  readonly #mesh: Mesh
  readonly #sleeper: Sleeper
  readonly #vitals: Vitals
  readonly #loop: TurnLoop
  #madeInspector: ThreadInspector | undefined
  #checkUps: CheckUps | undefined

  constructor(init: WorkerInit, module: ThreadModule, report: (report: WorkerReport) => void) {
    const { memory } = init
    this.#init = init
    this.#report = report
    this.#arena = new Arena(memory.arena)
    const loans = new Loans(this.#arena)
    const kinds = new KindTable(module.kinds)
    this.#wire = new Wire({
      kinds,
      writer: new RecordWriter(this.#arena, loans),
      peerFailed: (thread) => report({ type: 'peerFailed', thread }),
    })
    this.#mesh = new Mesh({ ...init.outbox, memory, arrivals: this.#wire, loans })
    this.#vitals = new Vitals(memory.vitals)
    this.core = new ThreadCore({
      thread: memory.thread,
      node: memory.name,
      kinds,
      doors: openDoors(module, memory.name, init.doors, this.#vitals),
      arena: new ThreadArena(this.#arena, this.#mesh),
      randomKey: RandomKey.ofSeed(init.seed).child(memory.name, memory.thread),
      host: this,
      askTimeoutMs: init.askTimeoutMs,
    })
    this.#wire.attach(this.#mesh, this.core)
    const { judge, clock } = this.core.doors
    if (judge !== undefined) {
      const links = new onDemand.JudgedLinks(judge, clock, () => this.#loop.turn())
      this.#wire.judgeBy({ links, blockOf: (view) => this.core.arena.blockOf(view) })
    }
    this.#sleeper = new Sleeper(memory.word)
    this.#loop = new TurnLoop({
      actors: this.core,
      clock: this.core.doors.clock,
      mesh: this.#mesh,
      sleeper: this.#sleeper,
      vitals: this.#vitals,
      pollTurns: init.pollTurns,
    })
  }

  get #inspector(): ThreadInspector {
    this.#madeInspector ??= new onDemand.ThreadInspector(this.core, () =>
      this.#mesh.links.map(({ fill }) => fill),
    )
    return this.#madeInspector
  }

  /** Spawns the root actors and starts the loop. */
  begin(): void {
    this.#checkUps = new CheckUps(this.#vitals, this.#init.heartbeatMs)
    for (const root of this.#init.roots) {
      const { refusal } = this.spawn(root)
      if (refusal !== undefined) throw new ActorError(refusal.code, refusal.message)
    }
    this.#loop.turn()
    this.#report({ type: 'ready' })
  }

  // ---- called by the core ----

  wake(): void {
    this.#loop.turnSoon()
  }

  turn(): void {
    this.#loop.turn()
  }

  failed(error: unknown): void {
    this.#loop.close()
    setImmediate(() => endThread(isError(error) ? error : new Error(textOf(error))))
  }

  progressed(): void {
    this.#vitals.beat()
  }

  publish(): void {
    this.#vitals.beat()
    this.#mesh.publish()
  }

  report(failure: ActorFailure): void {
    this.#report({ type: 'event', event: failure })
  }

  deliver(to: AnyRef, message: AnyMessage, ask: AskEnvelope | undefined): Admission {
    return this.#wire.deliver(to, message, ask)
  }

  reply(to: ReplyTo<unknown>, reply: object): void {
    this.#wire.reply(to, reply)
  }

  control(thread: number, message: ControlMessage): void {
    this.#wire.control(thread, message)
  }

  // ---- called by the supervisor ----

  join(peer: PeerMemory): void {
    this.#mesh.join(peer)
    // The peer may have signaled before this thread knew its bit.
    this.#sleeper.putBack(1 << peer.index)
    this.#loop.turn()
  }

  leave(index: number, thread: number): void {
    this.#mesh.leave(index)
    this.#arena.endLeasesOf(index)
    this.core.threadLost(thread)
    this.#loop.turn()
  }

  spawn(order: SpawnOrder): SpawnAnswer {
    try {
      const kind = this.core.kinds.named(order.kind)
      const ref = this.core.lifecycle.spawn(kind, order.props, order.options)
      this.#loop.turnSoon()
      return { ref }
    } catch (error) {
      if (!(error instanceof ActorError)) throw error
      return { refusal: { code: error.code, message: error.message } }
    }
  }

  inspect(): ThreadInspection {
    this.#arena.sweep()
    return {
      links: this.#mesh.counts(),
      arenaFreeBytes: this.#arena.freeBytes,
      arenaBlocks: this.#arena.blockCount,
      lentBlocks: this.#arena.lentCount,
      heapUsedBytes: getHeapStatistics().used_heap_size,
      counters: this.core.counters,
      deadLetters: this.core.counts.lastDeadLetters.list(),
      traceLines: this.core.counts.lastTraceLines.list(),
    }
  }

  list(pattern: string, limit: number): ThreadListing {
    return this.#inspector.list(pattern, limit)
  }

  load(): ThreadLoad {
    return { ...this.#inspector.load(), ...(this.#checkUps && { loop: this.#checkUps.loop }) }
  }

  detail(path: string): ActorDetail | undefined {
    return this.#inspector.detail(path)
  }

  crash(path: string): ActorEntry | undefined {
    return this.#inspector.crash(path)
  }

  stall(path: string, durationMs: number): ActorEntry | undefined {
    return this.#inspector.stall(path, durationMs)
  }

  endStalls(): void {
    this.#inspector.endStalls()
  }

  pollTrace(id: number, filter: TraceFilter): TracePage {
    return this.#inspector.pollTrace(id, filter)
  }

  endTrace(id: number): void {
    this.#inspector.endTrace(id)
  }

  setFaults(index: number, faults: LinkFaults | undefined): void {
    const link = this.#mesh.link(index)
    if (link === undefined) return
    link.faulty =
      faults &&
      new onDemand.FaultyLink({
        faults,
        random: this.core.randomKey.child('faults', index).stream(),
        blockOf: (view) => this.core.arena.blockOf(view),
        later: (delayMs, work) => this.#loop.later(delayMs, work),
      })
  }

  faultCounts(index: number): FaultCounts | undefined {
    return this.#mesh.link(index)?.faulty?.counts
  }

  pause(durationMs: number, gate: Int32Array): void {
    this.#vitals.block(() => waitAtGate(gate, durationMs))
  }

  exit(): void {
    process.exit()
  }

  close(): void {
    this.core.stopAll()
    this.#mesh.publish()
    this.#loop.close()
  }
}
