// DeleteGroups: removes groups without members, and their offsets.

import { errorCodes } from '@actorlog/protocol'
import { deleteShareState } from './92-delete-share-group-offsets.ts'
import type { CallOf } from './call.ts'
import { type GroupRecord, groupTombstone, offsetTombstone } from './group-record.ts'
import type { Shard } from './shard.ts'

export function deleteGroups<W>(shard: Shard<W>, call: CallOf<'deleteGroups'>, waiter: W): void {
  // A duplicate name would not be found the second time, but that is not an error.
  const asked = [...new Set(call.request.groupsNames)]
  deleteShareState(shard, asked, (errors) => deleteRecords(shard, asked, errors, waiter))
}

/** A share group whose state could not be deleted stays, so that the deletion can be retried. */
function deleteRecords<W>(
  shard: Shard<W>,
  asked: readonly string[],
  stateErrors: ReadonlyMap<string, number>,
  waiter: W,
): void {
  const records: GroupRecord[] = []
  const results = asked.map((groupId) => {
    const errorCode = stateErrors.get(groupId) || deletionFault(shard, groupId)
    if (errorCode === 0) records.push(...tombstonesOf(shard, groupId))
    return { groupId, errorCode }
  })
  for (const { groupId, errorCode } of results) {
    const group = shard.group(groupId)
    if (errorCode === 0 && group !== undefined) shard.removeGroup(group)
  }
  // A simple group without any offsets left has no records in the log.
  if (records.length === 0) {
    shard.reply(waiter, { throttleTimeMs: 0, results })
    return
  }
  shard.appendInParts(records, (writeError) => {
    const written = results.map(({ groupId, errorCode }) => ({
      groupId,
      errorCode: errorCode || writeError,
    }))
    shard.reply(waiter, { throttleTimeMs: 0, results: written })
  })
}

function deletionFault<W>(shard: Shard<W>, groupId: string): number {
  const group = shard.group(groupId) ?? shard.modernGroup(groupId)
  if (group === undefined) return errorCodes.GROUP_ID_NOT_FOUND
  return group.state === 'Empty' ? 0 : errorCodes.NON_EMPTY_GROUP
}

/** Offsets first: if only a part is written, the group still exists, and the deletion can be retried. */
function* tombstonesOf<W>(shard: Shard<W>, groupId: string): Iterable<GroupRecord> {
  for (const key of shard.state.offsetKeys(groupId)) {
    if (shard.state.mayHaveOffset(key)) yield offsetTombstone(key)
  }
  if (shard.state.mayHaveMetadata(groupId)) yield groupTombstone(groupId)
  yield* shard.state.modern.tombstones(groupId)
}
