// The hooks of a broker on a worker thread. A question blocks the thread until the owner's thread has answered it.
import { BroadcastChannel, receiveMessageOnPort, threadId } from 'node:worker_threads'
import type { GivenDoors } from '@actorlog/runtime'
import { NodeHooks } from './node-hooks.ts'
import type { Ask, HookChannel, Questions, ToOwner, ToThread } from './protocol.ts'
import { UnhealedFaults } from './unhealed-faults.ts'

/** An owner whose thread is blocked for longer is not waited for: events pass unchanged until it answers again. */
const ANSWER_MS_MAX = 2_000
/** A thread without power waits for its termination. */
const POWERLESS_MS = 30_000

/** Opens the hooks of the thread `node`. */
export function openThreadHooks(node: string, shared: HookChannel, given: GivenDoors): NodeHooks {
  const channel = new BroadcastChannel(shared.name)
  const { flags, answered } = shared
  const never = new Int32Array(new SharedArrayBuffer(4))
  const unhealed = new UnhealedFaults(shared.unhealed)
  const block = (ms: number, fault?: number): void =>
    void given.block(() =>
      fault === undefined ? Atomics.wait(never, 0, 0, ms) : unhealed.block(fault, ms),
    )
  let asked = 0
  /** The count of answers when the owner last failed to give one. */
  let silentAt: number | undefined

  const perform = (message: ToThread): void => {
    // Otherwise it is an answer that came too late.
    if (!('command' in message)) return
    hooks.perform(message.command)
    channel.postMessage({ done: message.number } satisfies ToOwner)
    if (message.command.type === 'losePower') block(POWERLESS_MS)
  }
  const answerTo = (id: string): unknown => {
    const deadline = performance.now() + ANSWER_MS_MAX
    for (;;) {
      const seen = Atomics.load(answered, 0)
      const message = nextOn(channel)
      if (message === undefined) {
        if (Atomics.wait(answered, 0, seen, deadline - performance.now()) !== 'timed-out') continue
        silentAt = seen
        return undefined
      }
      if ('command' in message) setImmediate(perform, message)
      else if (message.id === id) return message.output
    }
  }
  const ask: Ask = (name, input) => {
    if (silentAt === Atomics.load(answered, 0)) return undefined
    const id = `${threadId}.${++asked}`
    channel.postMessage({ id, name, input } satisfies ToOwner)
    return given.block(() => answerTo(id)) as Questions[typeof name]['output']
  }

  const hooks = new NodeHooks(node, { flags, ask, block }, unhealed)
  channel.onmessage = (event) => perform((event as { data: ToThread }).data)
  channel.unref()
  return hooks
}

function nextOn(channel: BroadcastChannel): ToThread | undefined {
  // Node.js documents that it takes a BroadcastChannel too, but its types allow only a port.
  const received: { message: ToThread } | undefined = Reflect.apply(
    receiveMessageOnPort,
    undefined,
    [channel],
  )
  return received?.message
}
