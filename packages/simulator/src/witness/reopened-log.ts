// What recovery would make of a log if its broker crashed now: opens a copy of its files.

import { MemoryFiles } from '@actorlog/io-interfaces'
import type { LogFacts, ReopenedView } from '@actorlog/simulator-checkers/invariants'
import { Log, type LogConfig, type ProducerView } from '@actorlog/storage'
import type { Inspectable, SeenReplica } from './actor-reports.ts'
import { isSegment } from './written-log.ts'

/** No records are appended, and no producers expire. */
const CONFIG: LogConfig = {
  segmentBytes: 1024 * 1024 * 1024,
  segmentMs: Number.MAX_SAFE_INTEGER,
  rollJitterMs: 0,
  segmentIndexBytes: 10 * 1024 * 1024,
  indexIntervalBytes: 4096,
  producerIdExpirationMs: Number.MAX_SAFE_INTEGER,
}
/** A producer expires by the timestamp of its last record, and some workloads give theirs event times of 1970. */
const LONG_AGO = Date.UTC(1971, 0)
const FOLDER = '/log'
/** Rebuilt by recovery. */
const INDEX = /\.(index|timeindex)$/
const RECORDS = /\.log$/

/** The history of a log and its disk. */
export interface LogPast {
  readonly isCompacted: boolean
  /** Producer snapshots may be lost, and their records deleted from the beginning of the log. */
  readonly hasLostPower: boolean
  /** Its broker forgets idle producers within a run, so only those in a transaction can be compared. */
  readonly expiresProducers: boolean
}

/**
 * Reopens a replica's log, twice in a row, and from its records alone; not after a failed write. A compacted log whose
 * end has no records may end a little earlier, since nothing remembers where it was truncated.
 */
export function reopened(
  files: MemoryFiles,
  actor: Inspectable<SeenReplica>,
  { isCompacted, hasLostPower, expiresProducers }: LogPast,
): ReopenedView | undefined {
  const view = actor.inspect('whole')
  if (view.hasFailed) return undefined
  const { logStartOffset, endOffset, folder, producers = [], lastEpoch = -1 } = view
  const mayExpire = ({ lastTimestamp }: ProducerView): boolean =>
    expiresProducers || lastTimestamp < LONG_AGO
  const describe = (all: readonly ProducerView[]): string =>
    textOf(all.filter((each) => each.transactionStartOffset !== -1 || !mayExpire(each)))
  const copy = copyOf(files, folder, (name) => !INDEX.test(name))
  const once = opened(copy, logStartOffset, describe)
  const endsInGap = isCompacted && once.isWhole && once.endOffset < endOffset
  const alive: LogFacts = {
    startOffset: logStartOffset,
    endOffset: endsInGap ? once.endOffset : endOffset,
    latestEpoch: endsInGap ? once.latestEpoch : lastEpoch,
    producers: hasLostPower && logStartOffset > 0 ? once.producers : describe(producers),
  }
  const twice = opened(copy, logStartOffset, describe)
  return { alive, once, twice, fromRecords: fromRecords() }

  /** Recovery only trusts a producer snapshot at the start of the log: without one, it has used the records alone. */
  function fromRecords(): string {
    const names = files.list(folder).files
    const oldest = names.find(isSegment)?.replace(RECORDS, '.snapshot')
    if (oldest === undefined || !names.includes(oldest)) return once.producers
    const records = copyOf(files, folder, (name) => RECORDS.test(name))
    return opened(records, logStartOffset, describe).producers
  }
}

/** The state of a log after opening, and whether everything in it was still there. */
interface OpenedFacts extends LogFacts {
  readonly isWhole: boolean
}

function opened(
  files: MemoryFiles,
  logStartOffset: number,
  describe: (producers: readonly ProducerView[]) => string,
): OpenedFacts {
  const options = { folder: FOLDER, config: CONFIG, logStartOffset, timestamp: 0 }
  const { log, report } = Log.open(files, options)
  const { endOffset } = log
  const latestEpoch = endOffset === log.logStartOffset ? -1 : (log.epochAt(endOffset - 1) ?? -1)
  const producers = describe(log.producers())
  const isWhole = report.bytesCut === 0 && report.segmentsDropped === 0
  return { startOffset: log.logStartOffset, endOffset, latestEpoch, producers, isWhole }
}

/** Copies what was written, without the damage that the disk adds to it. */
function copyOf(
  files: MemoryFiles,
  folder: string,
  isWanted: (name: string) => boolean,
): MemoryFiles {
  const copy = new MemoryFiles()
  copy.makeFolder(FOLDER)
  for (const name of files.list(folder).files) {
    if (!isWanted(name)) continue
    const from = files.open(`${folder}/${name}`, 'read')
    const bytes = new Uint8Array(from.size())
    from.readTrue(bytes, 0)
    from.close()
    const to = copy.open(`${FOLDER}/${name}`, 'create')
    to.write(bytes, 0)
    to.close()
  }
  return copy
}

function textOf(producers: readonly ProducerView[]): string {
  const lines = producers.map(({ producerId, producerEpoch, lastSequence, ...more }) => {
    const { transactionStartOffset: start, lastTimestamp, firstOffset, lastOffset } = more
    const transaction = start === -1 ? '' : ` in a transaction from ${start}`
    const newest = `${lastSequence} in ${firstOffset}-${lastOffset} at ${lastTimestamp}`
    return `${producerId}/${producerEpoch} to ${newest}${transaction}`
  })
  return `[${lines.sort().join(', ')}]`
}
