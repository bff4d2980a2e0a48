// Recovery reads up to the end offset that a broker names, and a deposed leader names an old one.
import type { Mutant } from '../mutant.ts'

export const staleRecovery: Mutant = {
  id: 'L02',
  class: 'medium',
  summary: 'a journal is recovered from a deposed leader',
  edits: [
    // As before the fix, an instance starts without asking for metadata.
    {
      in: 'durable-actors/journal-topics',
      find: 'this.#preparing ??= this.#prepare()',
      put: 'this.#preparing ??= (this.#layout ? Promise.resolve(this.#layout) : this.#prepare())',
    },
    // Nor does it write anything before it has the end offsets, which would tell it of the new leader.
    { in: 'stateful-engine/cluster/recovery', find: 'await beforeFencing?.()', put: '' },
    { in: 'durable-actors/journal-recovery', find: 'ownership.isForeign(claim)', put: 'false' },
    {
      in: 'stateful-engine/cluster/recovery',
      find: 'const markers = await fenceAndMark(producer, Object.values(partitions), options)',
      put: `await producer.initTransactions({ signal });
const markers = await client.admin.listOffsets(Object.values(partitions), 'latest', { signal });
await beforeFencing?.();`,
    },
    // Unlike a marker's offset, an end offset is that of the next entry.
    { in: 'durable-actors/journal-watch', find: 'offset <= previous', put: 'offset < previous' },
  ],
}
