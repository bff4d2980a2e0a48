// Saves records as the lines that `produce --ndjson` reads.

import type { RecordView, SearchUpdate } from '@actorlog/console'
import { ApiError, requestLines } from '../api.ts'
import { download, plural, size } from '../format.ts'

/** The browser holds the file until it is complete. */
const BYTES_MAX = 256 * 1024 * 1024

/** Returns what it has done. */
export function exportPage(topic: string, records: readonly RecordView[]): string {
  download(`${topic}.ndjson`, linesOf(records))
  return `Exported this page: ${plural(records.length, 'record')} in ${topic}.ndjson.`
}

/** Runs the search once more, for all its matches. Saves nothing unless it has them all. */
export async function exportMatches(topic: string, search: object): Promise<string> {
  const ended = new AbortController()
  const body = { ...search, all: true }
  const parts: Blob[] = []
  let bytes = 0
  let last: SearchUpdate | undefined
  for await (last of requestLines<SearchUpdate>('/v1/console/records/search', body, ended.signal)) {
    const part = new Blob([linesOf(last.records)])
    parts.push(part)
    bytes += part.size
    if (bytes <= BYTES_MAX) continue
    ended.abort()
    const message = `The matches have more than ${size({ sizeBytes: BYTES_MAX })}, so nothing was saved.`
    throw new ApiError(413, message, 'narrow the search, or run the command that the page shows')
  }
  if (last?.state !== 'complete')
    throw new ApiError(
      503,
      'Not all records could be searched, so nothing was saved.',
      last?.notes.join(' '),
    )
  download(`${topic}.ndjson`, new Blob(parts))
  return [
    `Exported all matches: ${plural(last.matched, 'record')} in ${topic}.ndjson.`,
    ...last.notes,
  ].join(' ')
}

function linesOf(records: readonly RecordView[]): string {
  return records
    .map(({ decodedKey: _, decodedValue: __, topicId: ___, ...it }) => `${JSON.stringify(it)}\n`)
    .join('')
}
