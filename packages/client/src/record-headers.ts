// The forms in which the client takes and gives the headers of a record.
import type { RecordHeaders } from '@actorlog/io-node/record-headers'

export {
  noHeaders,
  RecordHeaders,
  type UnreadHeaders,
  unreadHeaders,
} from '@actorlog/io-node/record-headers'

/** Headers to send: an object, or pairs if a name occurs more than once. */
export type HeadersInput =
  | Readonly<Record<string, string | Uint8Array | null>>
  | Iterable<readonly [string, string | Uint8Array | null]>

/** The headers of a consumed record, or of one in a batch. */
export type AnyHeaders =
  RecordHeaders | readonly { readonly key: string; readonly value: Uint8Array | null }[]

/** The bytes of the last header with that name. */
export function lastHeader(headers: AnyHeaders, name: string): Uint8Array | null | undefined {
  return 'getAll' in headers
    ? headers.getAll(name).at(-1)
    : headers.findLast(({ key }) => key === name)?.value
}
