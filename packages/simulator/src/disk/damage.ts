// Damages stored bytes, and describes the damage in words.
import type { Damage, DamagePlace } from '@actorlog/chaos/world'
import type { MemoryFiles, MemoryHandle, Random } from '@actorlog/io-interfaces'
import { forEachBatch } from '@actorlog/records'

/** Byte positions in a batch's header. */
const UNCHECKED = { offsetEnd: 8, epoch: 12, epochEnd: 16 }
/** The most bits that one fault flips. */
const FLIPS_MAX = 256

/** Undefined when there is nothing to damage. Bytes outside the given range stay as they are. */
export function damageFile(
  files: MemoryFiles,
  { path, fromByte = 0, toByte = Number.POSITIVE_INFINITY }: DamagePlace,
  damage: Damage,
  random: Random,
): string | undefined {
  if (!files.exists(path)) return undefined
  if (damage.type === 'remove') {
    files.remove(path)
    return `removed ${path}`
  }
  const file = files.open(path, 'update')
  try {
    const end = Math.min(toByte, file.size())
    if (fromByte >= end) return undefined
    const what = damageRange(file, { start: Math.max(0, fromByte), end }, damage, random)
    return what === undefined ? undefined : `${what} of ${path}`
  } finally {
    file.close()
  }
}

interface Range {
  readonly start: number
  readonly end: number
}

function damageRange(
  file: MemoryHandle,
  range: Range,
  damage: Exclude<Damage, { readonly type: 'remove' }>,
  random: Random,
): string | undefined {
  if (damage.type === 'flipBits') return flipBits(file, range, damage.count, random)
  if (damage.type === 'copyChunk') return copyChunk(file, range, damage.chunkBytes, random)
  const start = Math.max(range.start, range.end - damage.sizeBytes)
  if (start >= range.end) return undefined
  if (damage.type === 'zeroTail') {
    const isPatched = file.patch(start, new Uint8Array(range.end - start))
    return isPatched ? `zeros from ${start} to ${range.end}` : undefined
  }
  // Only the end of a file can be truncated.
  if (range.end !== file.size()) return undefined
  file.truncate(start)
  return `cut off from ${start} to ${range.end}`
}

function flipBits(
  file: MemoryHandle,
  { start, end }: Range,
  count: number,
  random: Random,
): string | undefined {
  const flipped = new Set<number>()
  const batches = file.path.endsWith('.log') ? batchesIn(file) : []
  for (let n = 0; n < Math.min(count, FLIPS_MAX); n++) {
    const bit = random.below((end - start) * 8)
    if (flipped.has(bit)) continue
    const at = start + Math.floor(bit / 8)
    if (!isChecked(at, batches)) continue
    const byte = new Uint8Array(1)
    file.read(byte, at)
    if (!file.patch(at, Uint8Array.of((byte[0] as number) ^ (1 << (bit % 8))))) break
    flipped.add(bit)
  }
  return flipped.size === 0 ? undefined : `flipped ${flipped.size} bits`
}

/** The positions of the batches in a segment. */
function batchesIn(file: MemoryHandle): readonly number[] {
  const bytes = new Uint8Array(file.size())
  file.readTrue(bytes, 0)
  const starts: number[] = []
  forEachBatch(bytes, 0, bytes.length, (at) => starts.push(at))
  return starts
}

/**
 * A batch's checksum does not cover its base offset and leader epoch, which brokers set: damage there cannot be
 * detected, in Apache Kafka either.
 */
function isChecked(at: number, batches: readonly number[]): boolean {
  const within = at - (batches.findLast((start) => start <= at) ?? at - UNCHECKED.epochEnd)
  const isEpoch = within >= UNCHECKED.epoch && within < UNCHECKED.epochEnd
  return within >= UNCHECKED.offsetEnd && !isEpoch
}

/** Copies one chunk over another within the range, like a snapshot restored to the wrong place. */
function copyChunk(
  file: MemoryHandle,
  { start, end }: Range,
  chunkBytes: number,
  random: Random,
): string | undefined {
  const chunks = Math.floor((end - start) / chunkBytes)
  if (chunks < 2) return undefined
  const from = random.below(chunks)
  const to = (from + 1 + random.below(chunks - 1)) % chunks
  const chunk = new Uint8Array(chunkBytes)
  file.read(chunk, start + from * chunkBytes)
  if (!file.patch(start + to * chunkBytes, chunk)) return undefined
  return `copied chunk ${from} over chunk ${to}`
}
