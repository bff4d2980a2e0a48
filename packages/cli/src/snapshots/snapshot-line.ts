// A record's line in a snapshot. It is written and read by hand, as the general functions of JSON and a schema's check
// would take most of the time of a save or a restore.

/** One record; keys and values are in base64. */
export interface SnapshotRecord {
  readonly topic: string
  readonly partition: number
  readonly timestamp?: number | undefined
  readonly key: string | null
  readonly value: string | null
  readonly headers: readonly (readonly [string, string | null])[]
}

const WHOLE = '(0|[1-9]\\d{0,14})'
const BYTES = '(?:null|"([A-Za-z0-9+/]*={0,2})")'
const HEADER = `\\["[ !#-[\\]-~]*",${BYTES}\\]`
const USUAL = new RegExp(
  `^\\{"topic":"([\\w.-]+)","partition":${WHOLE},(?:"timestamp":${WHOLE},)?"key":${BYTES},"value":${BYTES},"headers":(\\[(?:${HEADER}(?:,${HEADER})*)?\\])\\}$`,
)
/** A longer line could exhaust the stack of the regular expression. */
const USUAL_CHARACTERS_MAX = 64 * 1024
const NO_HEADERS: SnapshotRecord['headers'] = []

/** With its line end. Neither the name of a topic nor base64 has a character that JSON escapes. */
export function recordLine(record: SnapshotRecord): string {
  const { topic, partition, timestamp, key, value, headers } = record
  const time = timestamp === undefined ? '' : `"timestamp":${timestamp},`
  const list = headers.length === 0 ? '[]' : JSON.stringify(headers)
  return `{"topic":"${topic}","partition":${partition},${time}"key":${quoted(key)},"value":${quoted(value)},"headers":${list}}\n`
}

/** The record of a valid line as `recordLine` writes most of them; undefined for any other line. */
export function usualRecord(line: string): SnapshotRecord | undefined {
  const found = line.length > USUAL_CHARACTERS_MAX ? null : USUAL.exec(line)
  if (found === null) return undefined
  const list = found[6] ?? '[]'
  const headers: SnapshotRecord['headers'] = list === '[]' ? NO_HEADERS : JSON.parse(list)
  const key = found[4] ?? null
  const value = found[5] ?? null
  if (!isPadded(key) || !isPadded(value) || !headers.every(([, it]) => isPadded(it)))
    return undefined
  const timestamp = found[3] === undefined ? undefined : Number(found[3])
  return { topic: found[1] ?? '', partition: Number(found[2]), timestamp, key, value, headers }
}

function quoted(base64: string | null): string {
  return base64 === null ? 'null' : `"${base64}"`
}

function isPadded(base64: string | null): boolean {
  return base64 === null || base64.length % 4 === 0
}
