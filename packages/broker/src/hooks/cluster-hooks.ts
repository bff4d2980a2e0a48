// The owner's end of the fault hooks of all brokers: it arms them, answers their questions and sends them commands.
// Nothing is opened until the first fault.

import { BroadcastChannel } from 'node:worker_threads'
import { nanoid } from 'nanoid'
import {
  type Answers,
  FLAGS,
  type HookChannel,
  type HookCommand,
  LAST_CONNECTION,
  type Questions,
  type ToOwner,
  type ToThread,
} from './protocol.ts'
import { UnhealedFaults, unhealedSlots } from './unhealed-faults.ts'

/** A thread that is busy or blocked gets this long to carry out a command. */
const COMMAND_MS_MAX = 2_000

interface Endpoint {
  readonly broker: number
  open?(): void
  command(command: HookCommand): Promise<void>
  close?(): void
}

/** The hooks of one cluster. */
export class ClusterHooks {
  readonly flags: Int32Array = new Int32Array(new SharedArrayBuffer(4 * (LAST_CONNECTION + 1)))
  readonly unhealed: UnhealedFaults = new UnhealedFaults(unhealedSlots())
  readonly #endpoints = new Map<string, Endpoint>()
  #answers: Answers | undefined

  /** Makes the channel of a worker thread; it serves all lives of that thread. */
  channelFor(thread: string): HookChannel {
    const answered = new Int32Array(new SharedArrayBuffer(4))
    const unhealed = this.unhealed.slots
    const channel = { name: `actorlog-${nanoid()}`, flags: this.flags, unhealed, answered }
    this.#add(thread, new ThreadEndpoint(this, brokerOf(thread), channel))
    return channel
  }

  /** Registers the hooks of a node on this thread, in place of those of its former life. */
  attach(thread: string, perform: (command: HookCommand) => void): void {
    this.#add(thread, { broker: brokerOf(thread), command: async (command) => perform(command) })
  }

  /** From now on, `answers` decide. */
  open(answers: Answers): void {
    this.#answers = answers
    for (const endpoint of this.#endpoints.values()) endpoint.open?.()
  }

  /** Takes effect on all threads at once. */
  arm(hook: keyof typeof FLAGS, isArmed: boolean): void {
    Atomics.store(this.flags, FLAGS[hook], isArmed ? 1 : 0)
  }

  answer<Name extends keyof Questions>(
    broker: number,
    name: Name,
    input: Questions[Name]['input'],
  ): Questions[Name]['output'] | undefined {
    return this.#answers?.[name](input, broker)
  }

  /** Resolves when all threads of the broker have carried the command out, or have had their time. */
  async command(broker: number, command: HookCommand): Promise<void> {
    const own = [...this.#endpoints.values()].filter((endpoint) => endpoint.broker === broker)
    await Promise.all(own.map((endpoint) => endpoint.command(command)))
  }

  close(): void {
    this.flags.fill(0, 0, LAST_CONNECTION)
    this.unhealed.healAll()
    this.#answers = undefined
    for (const endpoint of this.#endpoints.values()) endpoint.close?.()
    this.#endpoints.clear()
  }

  #add(thread: string, endpoint: Endpoint): void {
    this.#endpoints.get(thread)?.close?.()
    this.#endpoints.set(thread, endpoint)
    if (this.#answers !== undefined) endpoint.open?.()
  }
}

/** Threads are named `broker-2` or `broker-2.1`; NaN for any other node. */
export function brokerOf(thread: string): number {
  return Number.parseInt(thread.slice('broker-'.length), 10)
}

class ThreadEndpoint implements Endpoint {
  readonly broker: number
  readonly #hooks: ClusterHooks
  readonly #shared: HookChannel
  readonly #waiting = new Map<number, () => void>()
  #channel: BroadcastChannel | undefined
  #commands = 0

  constructor(hooks: ClusterHooks, broker: number, shared: HookChannel) {
    this.#hooks = hooks
    this.broker = broker
    this.#shared = shared
  }

  open(): void {
    this.#channel = new BroadcastChannel(this.#shared.name)
    this.#channel.onmessage = (event) => this.#received((event as { data: ToOwner }).data)
    this.#channel.unref()
  }

  command(command: HookCommand): Promise<void> {
    const number = ++this.#commands
    return new Promise((resolve) => {
      const done = (): void => {
        clearTimeout(timer)
        this.#waiting.delete(number)
        resolve()
      }
      const timer = setTimeout(done, COMMAND_MS_MAX)
      this.#waiting.set(number, done)
      this.#channel?.postMessage({ number, command } satisfies ToThread)
    })
  }

  close(): void {
    this.#channel?.close()
    this.#channel = undefined
    for (const done of this.#waiting.values()) done()
    Atomics.notify(this.#shared.answered, 0)
  }

  #received(message: ToOwner): void {
    if ('done' in message) {
      this.#waiting.get(message.done)?.()
      return
    }
    const output = this.#hooks.answer(this.broker, message.name, message.input)
    this.#channel?.postMessage({ id: message.id, output } satisfies ToThread)
    Atomics.add(this.#shared.answered, 0, 1)
    Atomics.notify(this.#shared.answered, 0)
  }
}
