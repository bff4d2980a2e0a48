// C41: the beginning of a log is only removed by a deletion, or by the topic's retention settings. Readers cannot
// notice any other loss there, since the offsets are no longer offered.
import type { Checker, Evidence, FinalRead } from './checker.ts'
import { deletedTo, isCompacted, isDamaged, plannedTopic, storedLeaderOf } from './excuses.ts'
import { FINDINGS_MAX, type Finding } from './finding.ts'
import { ledgersOf, nameOf } from './ledger.ts'

const US_PER_MS = 1_000
/** A log may be truncated after its beginning was removed: its leader had this many unreplicated batches. */
const CUT_BATCHES = 3

/** No log begins later than deletions and its topic's settings account for. */
export const keptBeginning: Checker = {
  id: 'C41',
  name: 'kept-beginning',
  promise: 'the beginning of a log is removed only by DeleteRecords or by its retention settings',
  check: (evidence) =>
    evidence.finalReads.flatMap((read) => begunLate(evidence, read)).slice(0, FINDINGS_MAX),
}

function begunLate(evidence: Evidence, read: FinalRead): Finding[] {
  const { topic, partition, logStartOffset: offset } = read
  if (offset <= deletedTo(evidence, read) || isDamaged(evidence, read)) return []
  const why = unaccounted(evidence, read)
  if (why === undefined) return []
  const sentence = `${nameOf(read)} begins at offset ${offset}, ${why}`
  const atUs = evidence.endedAtUs
  return [{ checker: 'C41', sentence, atUs, topic, partition, offset, operations: [] }]
}

/** What is wrong with the log start, in words; undefined when the topic's settings allow it. */
function unaccounted(evidence: Evidence, read: FinalRead): string | undefined {
  const config = plannedTopic(evidence, read.topic)?.config ?? {}
  const [ms, bytes] = [config['retention.ms'], config['retention.bytes']]
  if (ms === undefined && bytes === undefined)
    return 'although no request or retention setting deleted that much'
  // Compaction shrinks what retention has kept, and its age is that of the newest remaining record.
  if (isCompacted(evidence, read.topic)) return undefined
  if (ms === undefined) return tooSmall(evidence, read, Number(bytes))
  return bytes === undefined ? tooYoung(evidence, read, Number(ms)) : undefined
}

function tooSmall(evidence: Evidence, read: FinalRead, keptBytes: number): string | undefined {
  const leader = storedLeaderOf(evidence, read)
  if (leader?.isWhole !== true) return undefined
  const sizes = leader.batches.map(({ sizeBytes }) => sizeBytes)
  const sizeBytes = sizes.reduce((sum, size) => sum + size, 0)
  if (sizeBytes + CUT_BATCHES * Math.max(0, ...sizes) >= keptBytes) return undefined
  return `and only ${sizeBytes} bytes are left, although retention.bytes is ${keptBytes}`
}

/** Not judged after clock faults or with event times: retention may then rightly delete earlier. */
function tooYoung(evidence: Evidence, read: FinalRead, keptMs: number): string | undefined {
  const { plan, endedAtUs } = evidence
  if (plan.faults.some(({ kind }) => kind.startsWith('T'))) return undefined
  if (plan.workloads.some(({ params }) => params['isOfEvents'] === true)) return undefined
  const ledger = ledgersOf(evidence).find((one) => nameOf(one) === nameOf(read))
  const young = ledger?.batches.find(({ send }) => {
    const { outcome, baseOffset, calledAtUs, values } = send
    const isGone = baseOffset >= 0 && baseOffset + values.length <= read.logStartOffset
    return outcome === 'ok' && isGone && endedAtUs - calledAtUs < keptMs * US_PER_MS
  })
  if (young === undefined) return undefined
  const ageMs = Math.round((endedAtUs - young.send.calledAtUs) / US_PER_MS)
  return `and ${young.send.values[0]} was deleted after ${ageMs} ms, although retention.ms is ${keptMs}`
}
