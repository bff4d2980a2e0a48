// Turns for code that was not written for a simulation. A turn lasts while a file is being read, and whatever else it
// starts in the real world is noticed.
import { syncBuiltinESMExports } from 'node:module'
import { setImmediate } from 'node:timers'
import timersPromises from 'node:timers/promises'
import type { ClientDoors } from '@actorlog/client'
import { unwrapped } from '@actorlog/io-node/sources'
import { ActorError, codeOf, isError, messageOf, setMessage } from '@actorlog/runtime/actors'
import {
  applyOverrides,
  type Override,
  overridesOf,
  type PromisedTimers,
  promisedTimers,
  RealHandles,
  timeoutSignal,
  timersOf,
  virtualDate,
} from '@actorlog/simulator/parts'

/** Node's names of what reaches other programs. */
const FOREIGN = /TCP|UDP|Connect|GetAddrInfo|ProcessWrap/
/** Node's names of what printing uses. */
const PRINTING = /^(Pipe|TTY|(Simple)?Write)Wrap$/
const TIMEOUTS: readonly unknown[] = ['ACTOR_ASK_DEADLINE', 'TIMED_OUT']
const READING_MS_MAX = 10_000
const REMEDY = 'Replace it by a fake in this test, or use useCluster() and System.start().'

/** Further globals to replace. It is called for each run, and its result for each process of that run. */
export type RunGlobals = () => () => readonly Override[]

/** The turns of one run. */
export class GuardedTurns {
  /** Node's names of what turns have started in the real world, without harm so far. */
  readonly #started = new Set<string>()
  readonly #queue: { readonly overrides: readonly Override[]; readonly work: () => void }[] = []
  readonly #restore: () => void
  readonly #furtherOverrides: ReturnType<RunGlobals> | undefined
  /** Those of the process whose turn it is. */
  readonly #current: { timers: PromisedTimers | undefined } = { timers: undefined }

  constructor(globals?: RunGlobals) {
    this.#furtherOverrides = globals?.()
    this.#restore = this.#replacePromisedTimers()
  }

  get isInTurn(): boolean {
    return this.#current.timers !== undefined
  }

  /** Gives a function that queues a turn of the process with these doors. */
  of(doors: ClientDoors, warn: (warning: unknown) => void): (work: () => void) => void {
    const timers = timersOf(doors)
    const overrides: readonly Override[] = [
      ...overridesOf(doors, warn),
      [globalThis, 'Date', virtualDate(() => Math.floor(doors.clock.timestamp()))],
      [AbortSignal, 'timeout', timeoutSignal(timers)],
      [this.#current, 'timers', promisedTimers(timers)],
      ...(this.#furtherOverrides?.() ?? []),
    ]
    return (work) => this.#queue.push({ overrides, work })
  }

  /** Runs the turns that wait, and all pending promise callbacks. */
  async drain(): Promise<void> {
    if (this.#queue.length === 0) await new Promise((resolve) => setImmediate(resolve))
    for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) {
      const refusal = await this.#turn(next.overrides, next.work)
      if (refusal !== undefined) throw realWorld(`${refusal} ${REMEDY}`)
    }
  }

  /** Virtual time may have run out before the real world could answer, and then nothing else shows the cause. */
  explained(error: unknown): unknown {
    if (!isError(error) || !TIMEOUTS.includes(codeOf(error))) return error
    const seen =
      this.#started.size > 0 ? ` (this run has started: ${[...this.#started].join(', ')})` : ''
    const note = `Virtual time does not wait for real timers, connections, or asynchronous crypto and zlib${seen}.`
    setMessage(error, `${messageOf(error)}\n${note}`)
    return error
  }

  close(): void {
    this.#restore()
  }

  /** Between two adjacent immediates, as `scheduleTurn`. Resolves with what the turn must not have done. */
  #turn(overrides: readonly Override[], work: () => void): Promise<string | undefined> {
    return new Promise((resolve) => {
      const realUptime = unwrapped(process.uptime)
      const endsAt = realUptime() + READING_MS_MAX / 1000
      let handles: RealHandles
      let restore: () => void
      const end = (refusal: string | undefined): void => {
        if (refusal === undefined && handles.areReading) {
          const late = `A file has been read for ${READING_MS_MAX / 1000} s of real time.`
          setImmediate(end, realUptime() > endsAt ? late : undefined)
          return
        }
        restore()
        resolve(refusal)
      }
      setImmediate(() => {
        handles = new RealHandles()
        restore = applyOverrides(overrides)
        work()
      })
      setImmediate(() => end(this.#judge(handles.strangers())))
    })
  }

  #judge(names: readonly string[]): string | undefined {
    for (const name of names) if (!PRINTING.test(name)) this.#started.add(name)
    const foreign = names.filter((name) => FOREIGN.test(name))
    if (foreign.length === 0) return undefined
    return `A handler or the test has opened a real connection or process (${foreign.join(', ')}), which virtual time cannot wait for.`
  }

  /** Once for the run, since named imports follow only after `syncBuiltinESMExports`, which is slow. */
  #replacePromisedTimers(): () => void {
    const real = { ...timersPromises }
    const names = ['setTimeout', 'setImmediate', 'setInterval'] as const
    const restore = applyOverrides(
      names.map((name) => [
        timersPromises,
        name,
        (...all: unknown[]) => Reflect.apply((this.#current.timers ?? real)[name], null, all),
      ]),
    )
    syncBuiltinESMExports()
    return () => {
      restore()
      syncBuiltinESMExports()
    }
  }
}

/** The error for code that something outside the simulation has resumed. */
export function resumedOutside(): ActorError {
  return realWorld(
    `A handler or the test has awaited something outside virtual time, such as a real timer, a connection that was open before, asynchronous crypto or zlib, or import() under vitest. ${REMEDY}`,
  )
}

function realWorld(message: string): ActorError {
  return new ActorError('ACTOR_REAL_WORLD', message)
}
