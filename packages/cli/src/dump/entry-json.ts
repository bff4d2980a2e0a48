// Prints a dump's entries as JSON, one per line. Clients' data is text if it is valid UTF-8; records of coordinators
// and of the controller are JSON objects.

import { toJson } from '@actorlog/operations/records'
import { jsonLine } from '@actorlog/user-io/text'
import type { Entry, RecordEntry } from './entry.ts'
import { firstSequence } from './entry-text.ts'

/** One entry as a line; empty for headings that only the text format needs. */
export function entryJson(entry: Entry): string {
  switch (entry.type) {
    case 'record':
      return jsonLine(recordJson(entry))
    case 'producer': {
      const { producerId, epoch, coordinatorEpoch, lastTimestamp, lastBatch } = entry.producer
      const currentTxnFirstOffset = entry.producer.transactionStartOffset
      const batch =
        lastBatch === undefined ? {} : { ...lastBatch, firstSequence: firstSequence(lastBatch) }
      const state = { producerId, producerEpoch: epoch, coordinatorEpoch, currentTxnFirstOffset }
      return jsonLine({ type: 'producer', ...state, lastTimestamp, ...batch })
    }
    case 'fields':
      return jsonLine({ type: 'entry', ...entry.fields })
    default:
      return jsonLine(entry)
  }
}

function recordJson({ decoded, key, value, control, ...record }: RecordEntry): object {
  const said = control === undefined ? {} : { control: control.trim() }
  const sizes = { keySize: key?.length ?? -1, valueSize: value?.length ?? -1 }
  if (decoded === undefined) return { ...record, ...sizes, ...said }
  if (!decoded.isJson) return { ...record, ...said, key: toJson(key), value: toJson(value) }
  return { ...record, ...said, key: parsed(decoded.key), value: parsed(decoded.payload) }
}

/** Tombstones and undecodable records are plain text, not JSON. */
function parsed(text: string | undefined): unknown {
  if (text === undefined) return null
  return text.startsWith('{') ? JSON.parse(text) : text
}
