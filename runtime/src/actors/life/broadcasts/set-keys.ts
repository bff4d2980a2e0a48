// How the threads name one set of subscribers: by a key in frames, and by a slot in their shared table.
import { invalid } from '../../api/options.ts'
import type { Broadcast } from '../../definitions/broadcasts/broadcast.ts'
import { actorKey, BROADCAST, checkKeyLength, hashOf } from '../../definitions/keys.ts'

/** Checks the arguments of `subscribe`, `unsubscribe` and `publish`. */
export function setKeyOf(broadcast: Broadcast<unknown>, key: string): string {
  if (broadcast?.kind !== 'actorlog.broadcast')
    throw invalid('The first argument must be a broadcast, as broadcast() returns it.')
  if (typeof key !== 'string')
    throw invalid(`The key of the broadcast '${broadcast.name}' must be a string.`)
  checkKeyLength(key, broadcast.name)
  return actorKey(BROADCAST, broadcast.name, key)
}

export function slotOf(setKey: string, table: Int32Array): number {
  return hashOf(setKey) % table.length
}
