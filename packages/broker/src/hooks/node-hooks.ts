// The fault hooks of one life of a node: wrappers around its files, sockets and clock, and a judge of its messages.
// While no fault is armed, each costs the reading of a flag.
import { FaultTimers } from '@actorlog/fault-effects'
import type { Clock, Files, Sockets } from '@actorlog/io-interfaces'
import { type Doors, type LinkJudge, type PassageFate, RandomKey } from '@actorlog/runtime'
import { brokerOf } from './cluster-hooks.ts'
import { HookedFiles } from './hooked-files.ts'
import { HookedSockets } from './hooked-sockets.ts'
import { FLAGS, type HookCommand, type HookContext } from './protocol.ts'
import type { UnhealedFaults } from './unhealed-faults.ts'

const TIMER_MS_MAX = 2 ** 31 - 1
const NUMBER_BYTES = 4

/** The hooks of one node. */
export class NodeHooks implements LinkJudge {
  readonly #broker: number
  readonly #context: HookContext
  readonly #flags: Int32Array
  readonly #timers = new Set<NodeJS.Timeout>()
  readonly #unhealed: UnhealedFaults
  readonly #faultTimers = new FaultTimers({
    later: (ms, work) => this.#startTimer(ms, work),
    isHealed: (fault) => this.isHealed(fault),
  })
  #files: HookedFiles | undefined
  #sockets: HookedSockets | undefined
  #isClosed = false

  constructor(
    node: string,
    context: Omit<HookContext, 'later' | 'isHealed'>,
    unhealed: UnhealedFaults,
  ) {
    this.#broker = brokerOf(node)
    this.#flags = context.flags
    this.#unhealed = unhealed
    this.#context = {
      ...context,
      later: (ms, work, fault) => this.later(ms, work, fault),
      isHealed: (fault) => this.isHealed(fault),
    }
  }

  /** The node's doors with hooks; called once. */
  wrap(doors: {
    readonly files: Files
    readonly sockets: Sockets
    readonly clock: Clock
  }): Pick<Doors, 'files' | 'sockets' | 'clock' | 'judge'> {
    this.#files = new HookedFiles(doors.files, this.#context)
    this.#sockets = new HookedSockets(doors.sockets, this.#context)
    const clock = hookedClock(doors.clock, this.#context)
    return { files: this.#files, sockets: this.#sockets, clock, judge: this }
  }

  perform(command: HookCommand): void {
    if (this.#isClosed) return
    if (command.type === 'release') this.#release()
    else if (command.type === 'report') this.#sockets?.report()
    else if (command.type === 'reset') this.#sockets?.reset(command.connection)
    else this.#files?.losePower(command.keeps, RandomKey.ofSeed(command.seed).stream())
  }

  get isArmed(): boolean {
    return this.#flags[FLAGS.messages] !== 0
  }

  fateOf(to: string, body: object, isReply: boolean): PassageFate | undefined {
    const peer = brokerOf(to)
    if (Number.isNaN(peer) || peer === this.#broker) return undefined
    const apiKey = !isReply && 'apiKey' in body ? Number(body.apiKey) : -1
    const sizeBytes = bytesIn(body)
    return this.#context.ask('message', { to: `broker-${peer}`, apiKey, isReply, sizeBytes })
  }

  later(ms: number, work: () => void, fault?: number): void {
    if (!this.#isClosed) this.#faultTimers.later(ms, work, fault)
  }

  isHealed(fault: number | undefined): boolean {
    return fault !== undefined && this.#unhealed.isHealed(fault)
  }

  /** The node has ended, though its thread has not. */
  close(): void {
    this.#isClosed = true
    for (const timer of this.#timers) clearTimeout(timer)
  }

  #release(): void {
    this.#faultTimers.release()
    this.#sockets?.release()
  }

  #startTimer(ms: number, work: () => void): () => void {
    if (ms <= 0) {
      const immediate = setImmediate(() => this.#isClosed || work())
      return () => clearImmediate(immediate)
    }
    const run = (): void => {
      this.#timers.delete(timer)
      work()
    }
    const timer = setTimeout(run, Math.min(Math.ceil(ms), TIMER_MS_MAX))
    this.#timers.add(timer)
    return () => {
      this.#timers.delete(timer)
      clearTimeout(timer)
    }
  }
}

/** About what a message would take on a network. */
function bytesIn(value: unknown): number {
  if (value instanceof Uint8Array || typeof value === 'string') return value.length
  if (typeof value !== 'object' || value === null) return NUMBER_BYTES
  return Object.values(value).reduce<number>((sum, field) => sum + bytesIn(field), 0)
}

function hookedClock(clock: Clock, { flags, ask }: HookContext): Clock {
  let [askedAt, answer] = [0, 0]
  return {
    now: clock.now.bind(clock),
    timestamp: () => {
      const timestamp = clock.timestamp()
      if (flags[FLAGS.clock] === 0) return timestamp
      // One question per millisecond is enough.
      if (timestamp !== askedAt) answer = ask('clock', timestamp) ?? timestamp
      askedAt = timestamp
      return answer
    },
  }
}
