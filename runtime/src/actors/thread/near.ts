// The option `near` of a spawn.
import { labelOf } from '../api/address.ts'
import { invalid } from '../api/options.ts'
import type { Endpoint } from './endpoint.ts'

/** What the option `worker` would say in place of `near`. Without `near`, it is that option. */
export function chosenThreadOf<Worker>(
  { refs, options }: Endpoint,
  { near, worker }: { readonly near?: unknown; readonly worker?: Worker },
): Worker | number | undefined {
  if (near === undefined) return worker
  if (worker !== undefined) throw invalid("A spawn takes either 'near' or 'worker'.")
  if (!refs.has(near))
    throw invalid("'near' takes the ref of an actor of this system, without with().")
  const { address } = refs.partsOf(near)
  const [target] = address.targets
  if (address.isPool || target === undefined)
    throw invalid(
      `'near' takes one actor, and ${labelOf(address)} is a pool. Its route() gives a member.`,
    )
  if (target.worker > options.workers)
    throw invalid(`${labelOf(address)} is on a pool's own thread, which takes no other actor.`)
  return target.worker
}
