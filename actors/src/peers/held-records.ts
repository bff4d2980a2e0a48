// The records of a leader's answer, on their way into a replica: they stay where the link has put them.
import type { BaseContext, Block } from '@actorlog/runtime'
import type { FetchAnswer } from '../protocols/gate-request.ts'

/** Views in order, and their blocks, each of which is released once after the views are written. */
export interface HeldRecords {
  readonly records: readonly Uint8Array[]
  readonly blocks: readonly Block[]
}

const NO_RECORDS: HeldRecords = { records: [], blocks: [] }

/** The link's memory is only valid during this message, and the replica writes later: so it is retained. */
export function held(
  records: Uint8Array | null,
  views: FetchAnswer['views'],
  { arena }: Pick<BaseContext, 'arena'>,
): HeldRecords {
  if (records === null || records.length === 0) return NO_RECORDS
  const several = views.get(records) ?? [records]
  const blocks: Block[] = []
  for (const view of several) {
    const block = arena.blockOf(view)
    if (block === undefined) continue
    block.retain()
    blocks.push(block)
  }
  return { records: several, blocks }
}
