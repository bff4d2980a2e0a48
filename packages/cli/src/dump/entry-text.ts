// Prints a dump's entries exactly as Apache Kafka's dump tool does, because people grep for these lines.

import type { BatchEntry, Entry, RecordEntry } from './entry.ts'

/** One entry with its line end. `onlyContents` omits all fields of a record except key and value. */
export function entryText(entry: Entry, onlyContents: boolean): string {
  switch (entry.type) {
    case 'batch':
      return batchText(entry)
    case 'record':
      return recordText(entry, onlyContents)
    case 'file':
      return `Dumping ${entry.path}\n`
    case 'log':
      return `Log starting offset: ${entry.startOffset}\n`
    case 'snapshot':
      return `Snapshot end offset: ${entry.endOffset}, epoch: ${entry.epoch}\n`
    case 'bootstrap':
      return 'KRaft bootstrap snapshot\n'
    case 'empty':
      return `${entry.path} is empty.\n`
    case 'trailing':
      return `Found ${entry.bytes} invalid bytes at the end of ${entry.name}\n`
    case 'producer':
      return producerText(entry)
    case 'fields':
      return fieldsText(Object.entries(entry.fields))
    default:
      return fieldsText(Object.entries(entry).slice(1))
  }
}

function fieldsText(fields: readonly (readonly [string, string | number])[]): string {
  return `${fields.map(([name, value]) => `${name}: ${value}`).join(' ')}\n`
}

function batchText(batch: BatchEntry): string {
  const horizon = batch.deleteHorizonMs
  return (
    `baseOffset: ${batch.baseOffset} lastOffset: ${batch.lastOffset} count: ${batch.count}` +
    ` baseSequence: ${batch.baseSequence} lastSequence: ${batch.lastSequence}` +
    ` producerId: ${batch.producerId} producerEpoch: ${batch.producerEpoch}` +
    ` partitionLeaderEpoch: ${batch.partitionLeaderEpoch}` +
    ` isTransactional: ${batch.isTransactional} isControl: ${batch.isControl}` +
    ` deleteHorizonMs: ${horizon === undefined ? 'OptionalLong.empty' : `OptionalLong[${horizon}]`}` +
    ` position: ${batch.position} ${batch.timestampType}: ${batch.maxTimestamp}` +
    ` size: ${batch.size} magic: ${batch.magic} compresscodec: ${batch.compression}` +
    ` crc: ${batch.crc} isvalid: ${batch.isValid}\n`
  )
}

function recordText(record: RecordEntry, onlyContents: boolean): string {
  const { key, value, decoded } = record
  const contents = [
    ...(decoded?.key === undefined ? [] : [`key: ${decoded.key}`]),
    ...(decoded?.payload === undefined ? [] : [`payload: ${decoded.payload}`]),
  ].join(' ')
  if (onlyContents) return contents === '' ? '\n' : `| ${contents}\n`
  return (
    `| offset: ${record.offset} ${record.timestampType}: ${record.timestamp}` +
    ` keySize: ${key?.length ?? -1} valueSize: ${value?.length ?? -1}` +
    ` sequence: ${record.sequence} headerKeys: [${record.headers.join(',')}]` +
    `${record.control ?? ''}${contents === '' ? '' : ` ${contents}`}\n`
  )
}

function producerText({ producer }: Extract<Entry, { type: 'producer' }>): string {
  const { lastBatch } = producer
  const state =
    `producerId: ${producer.producerId} producerEpoch: ${producer.epoch}` +
    ` coordinatorEpoch: ${producer.coordinatorEpoch}` +
    ` currentTxnFirstOffset: ${
      producer.transactionStartOffset < 0
        ? 'OptionalLong.empty'
        : `OptionalLong[${producer.transactionStartOffset}]`
    }` +
    ` lastTimestamp: ${producer.lastTimestamp}`
  if (lastBatch === undefined) return `${state}\n`
  return (
    `${state} firstSequence: ${firstSequence(lastBatch)} lastSequence: ${lastBatch.lastSequence}` +
    ` lastOffset: ${lastBatch.lastOffset} offsetDelta: ${lastBatch.offsetDelta}` +
    ` timestamp: ${lastBatch.timestamp}\n`
  )
}

/** Sequences wrap from 2^31 - 1 to 0. */
export function firstSequence(batch: { lastSequence: number; offsetDelta: number }): number {
  const first = batch.lastSequence - batch.offsetDelta
  return first < 0 ? first + 0x8000_0000 : first
}
