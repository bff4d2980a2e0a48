// Records as rows, and one record in full.

import type { Bytes, DecodedView, RecordView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { numberInHeader } from '../../src/binary-headers.ts'
import { exactBytes } from '../../src/exact-bytes.ts'
import { addressed, setAddress } from '../address.ts'
import { type ApiError, apiErrorOf, request } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { count, download, link, time } from '../format.ts'
import { BytesView } from '../json-view.tsx'
import { Badge, Command, Problem, Table } from '../parts.tsx'
import { useLoaded } from '../polling.ts'

const CELL_CHARACTERS = 300
const DETAIL_CHARACTERS = 60_000
const HEADERS_MAX = 100
const MARKS = {
  aborted: [
    'bad',
    'aborted',
    'Its transaction was aborted. A consumer of committed records never gets it.',
  ],
  open: ['warn', 'open', 'Its transaction is open, and may still be aborted.'],
  unknown: [
    'muted',
    'state unknown',
    'The broker has not told whether it belongs to an aborted or an open transaction.',
  ],
} as const

/** How records are shown. */
export interface Showing {
  readonly view: string
  /** What a request needs to decode them in the same way. */
  readonly decoding: object
  readonly onResend: (record: RecordView) => void
}

function placeOf({ partition, offset }: RecordView): string {
  return `${partition}:${offset}`
}

/** The same records, whose open transactions are looked up again until they have ended. */
export function useCurrentStates(records: readonly RecordView[]): RecordView[] {
  const [ended, setEnded] = useState(new Map<string, RecordView['transaction']>())
  const keyOf = (it: RecordView): string => `${it.topic}:${it.topicId}:${placeOf(it)}`
  const current = records.map((it) =>
    ended.has(keyOf(it)) ? { ...it, transaction: ended.get(keyOf(it)) } : it,
  )
  const open = current
    .filter((it) => it.transaction === 'open' || it.transaction === 'unknown')
    .slice(0, 100)
  const lookUp = async (): Promise<void> => {
    if (open.length === 0) return
    const states = await request<(RecordView['transaction'] | null)[]>(
      'POST',
      '/v1/console/records/transactions',
      {
        topic: open[0]?.topic,
        topicId: open[0]?.topicId,
        records: open.map(({ partition, offset }) => ({ partition, offset: String(offset) })),
      },
    )
    const found = open.flatMap((it, at) =>
      states[at] === it.transaction || states[at] === 'open' || states[at] === 'unknown'
        ? []
        : [[keyOf(it), states[at] ?? undefined] as const],
    )
    if (found.length > 0) setEnded((old) => new Map([...[...old].slice(-1000), ...found]))
  }
  useLoaded(open.map(keyOf).join(), lookUp, open.length === 0 ? Infinity : 2000)
  return current
}

export function RecordTable(props: {
  records: readonly RecordView[]
  showing: Showing
  onOpen: () => void
}): VNode {
  return (
    <Table columns={['Time', '#Partition', '#Offset', 'Key', 'Value']}>
      {useCurrentStates(props.records).map((it) => (
        <Row
          key={`${it.topicId} ${placeOf(it)}`}
          record={it}
          showing={props.showing}
          onOpen={props.onOpen}
        />
      ))}
    </Table>
  )
}

export function shown(bytes: Bytes, decoded: DecodedView | undefined, view: string): Bytes {
  return decoded && 'json' in decoded && (view === 'JSON' || (view === 'Text' && decoded.format))
    ? decoded.json
    : bytes
}

function Row({
  record,
  showing,
  onOpen,
}: {
  record: RecordView
  showing: Showing
  onOpen: () => void
}): VNode {
  const [isOpen, setOpen] = useState(false)
  const toggle = (): void => {
    if (!isOpen) onOpen()
    if (!isOpen || addressed('record') === placeOf(record))
      setAddress({ record: isOpen ? '' : placeOf(record) }, { path: link('records', record.topic) })
    setOpen(!isOpen)
  }
  const { view } = showing
  const cell = (bytes: Bytes, decoded: DecodedView | undefined): VNode => (
    <BytesView bytes={shown(bytes, decoded, view)} view={view} max={CELL_CHARACTERS} />
  )
  const [tone, mark, why] = record.transaction ? MARKS[record.transaction] : []
  return (
    <>
      <tr class={record.transaction === 'aborted' ? 'aborted' : undefined}>
        <td>
          <button type="button" class="plain" aria-expanded={isOpen} onClick={toggle}>
            {time(record.timestamp)}
          </button>{' '}
          {tone && (
            <span title={why}>
              <Badge tone={tone}>{mark}</Badge>
            </span>
          )}
        </td>
        <td class="number">{record.partition}</td>
        <td class="number">{count(record.offset)}</td>
        <td class={`mono clip key ${record.key === null ? 'muted' : ''}`}>
          {cell(record.key, record.decodedKey)}
        </td>
        <td class={`mono clip ${record.value === null ? 'muted' : ''}`}>
          {cell(record.value, record.decodedValue)}
        </td>
      </tr>
      {isOpen && (
        <tr class="detail">
          <td colSpan={5}>
            <RecordDetail record={record} showing={showing} />
          </td>
        </tr>
      )}
    </>
  )
}

function originOf(decoded: DecodedView | undefined): string {
  if (decoded === undefined) return ''
  if ('error' in decoded) return ` · not decoded: ${decoded.error}`
  return ` · ${decoded.format ?? (decoded.schemaId === undefined ? decoded.message : `schema ${decoded.schemaId}`)}`
}

function HeaderValue({
  header,
  view,
}: {
  header: RecordView['headers'][number]
  view: string
}): VNode {
  const { value } = header
  const number = view === 'Hex' ? undefined : numberInHeader(header)
  if (number !== undefined) return <>{String(number)}</>
  const isBinary = typeof value === 'string' && value.includes('\0')
  return <BytesView bytes={value} view={isBinary ? 'Hex' : view} max={DETAIL_CHARACTERS} isWide />
}

export function RecordDetail({ record, showing }: { record: RecordView; showing: Showing }): VNode {
  const { topic, partition, offset, key, value, decodedKey, decodedValue, headers } = record
  const { view, decoding, onResend } = showing
  const [error, setError] = useState<ApiError>()
  const whole = (bytes: Bytes): VNode => (
    <BytesView bytes={bytes} view={view} max={DETAIL_CHARACTERS} isWide />
  )
  const name = `${topic}-${partition}-${offset}`
  const saveJson = async (): Promise<void> => {
    const body = { topic, topicId: record.topicId, partition, offset: String(offset), ...decoding }
    const { decodedValue: it } = await request<RecordView>('POST', '/v1/console/records/get', body)
    if (it === undefined || 'error' in it) throw new Error(`The value is not decoded: ${it?.error}`)
    download(`${name}.json`, it.json)
  }
  const range = `${offset}:${BigInt(offset) + 1n}`
  const [tone, , why] = record.transaction ? MARKS[record.transaction] : []
  return (
    <>
      {tone && <p class={tone}>{why}</p>}
      <h3>Key{originOf(decodedKey)}</h3>
      <pre>{whole(shown(key, decodedKey, view))}</pre>
      <h3>Value{originOf(decodedValue)}</h3>
      <pre>{whole(shown(value, decodedValue, view))}</pre>
      {headers.length > 0 && (
        <h3>
          Headers
          {headers.length > HEADERS_MAX &&
            ` · the first ${HEADERS_MAX} of ${count(headers.length)}`}
        </h3>
      )}
      {headers.slice(0, HEADERS_MAX).map((header, at) => (
        <pre key={at}>
          {header.key}: <HeaderValue header={header} view={view} />
        </pre>
      ))}
      <div class="row wrap">
        {headers.some((it) => it.key === 'dead-letter.reason' && it.value === 'late') ? (
          <span class="muted">A late record is not sent again: a window may have counted it.</span>
        ) : (
          <button type="button" class="primary" onClick={() => onResend(record)}>
            Send again
          </button>
        )}
        {value !== null && (
          <button type="button" onClick={() => download(`${name}.value`, exactBytes(value))}>
            Download value
          </button>
        )}
        {decodedValue && 'json' in decodedValue && !decodedValue.format && (
          <button
            type="button"
            onClick={() => saveJson().catch((cause) => setError(apiErrorOf(cause)))}
          >
            Download as JSON
          </button>
        )}
        {key !== null && (
          <button type="button" onClick={() => download(`${name}.key`, exactBytes(key))}>
            Download key
          </button>
        )}
      </div>
      {error && <Problem error={error} />}
      <Command
        text={useCommand()('consume', [topic], ['-p', String(partition), '-o', range, '-f', '%v'])}
      />
    </>
  )
}
