// Tells a long step that ends its process from one whose process is killed from outside. `CrashGuard` blames only the
// first moments of an attempt. From then on a kill proves nothing, so the attempts that have not ended are
// only counted,
// and a step with a few of them is watched for the calls that end a process.
import { AsyncLocalStorage } from 'node:async_hooks'
import { type Override, overriding } from '@actorlog/io-node/sources'
import { ActorError } from '@actorlog/runtime/actors'

export const WATCHED_FROM = 3
/** For what leaves no trace, such as a lack of memory. A step with unlimited attempts has no such limit. */
export const INTERRUPTIONS_MAX = 25

const watched = new AsyncLocalStorage<(call: string) => never>()

const watchExits = overriding(
  ['exit', 'abort', 'kill'].map((name): Override => {
    const replace =
      (real: (...args: unknown[]) => unknown) =>
      (...args: unknown[]): unknown => {
        const isFatal = name !== 'kill' || (args[0] === process.pid && args[1] !== 0)
        if (isFatal) watched.getStore()?.(`process.${name}()`)
        return real.apply(process, args)
      }
    return [process, name, replace]
  }),
)

/** Calls `work`. Until it has settled, a call that would end the process throws, and is passed to `onExit`. */
export async function withoutExits(
  work: () => unknown,
  onExit: (error: ActorError) => void,
): Promise<unknown> {
  const restore = watchExits()
  const refuse = (call: string): never => {
    const text = `The step has called ${call}, and its process has ended during its last ${WATCHED_FROM} attempts. It is not attempted again.`
    const error = new ActorError('ACTOR_FAILED', text)
    onExit(error)
    throw error
  }
  try {
    return await watched.run(refuse, work)
  } finally {
    restore()
  }
}
