// Records: tail, seek, filter, produce and export.

import type { DecodedView, Page, RecordPage, RecordView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { ActionDialog, Opener } from '../actions.tsx'
import { request, withQuery } from '../api.ts'
import { bytesText } from '../bytes.ts'
import { useCommand } from '../cluster.ts'
import {
  count,
  download,
  expectHeaders,
  link,
  pairsOf,
  plural,
  shellWord,
  time,
} from '../format.ts'
import { Card, Check, Command, Empty, Field, Heading, Loaded, Table, useFields } from '../parts.tsx'
import { useLoaded, usePolled } from '../polling.ts'
import { ChooseProto, protoFlags, storedProto } from './protobuf.tsx'
import { Resend } from './resend.tsx'

/** The topics of the schema registry, of other tools, and of entities, workflows and processors. */
const INTERNAL =
  /^_|^entity\..+\.(inbox|changelog|replies|dead-letters(-done)?)$|-(changelog|repartition)$/
const TAIL_MAX = 100
const CELL_CHARACTERS = 300
const DETAIL_CHARACTERS = 60_000
const blank = {
  partition: '',
  from: 'Newest',
  offset: '0',
  time: '',
  key: '',
  value: '',
  header: '',
}

type Form = typeof blank & { topic: string }

export function RecordsPage({ name }: { name?: string }): VNode {
  const topics = usePolled<string[]>(
    '/v1/console/topic-names',
    name === undefined ? 3000 : Infinity,
  )
  const names = topics.data ?? []
  const topic = name ?? names.find((it) => !INTERNAL.test(it)) ?? names[0]
  if (topic !== undefined) return <Browser first={topic} names={names} />
  return (
    <>
      <Heading title="Records" />
      <Card>
        <Loaded of={topics}>
          {() => (
            <Empty title="No topics yet">
              <a href={link('topics')}>Create a topic first</a>
            </Empty>
          )}
        </Loaded>
      </Card>
    </>
  )
}

function Browser({ first, names }: { first: string; names: readonly string[] }): VNode {
  const [form, field] = useFields<keyof Form>({ ...blank, topic: first })
  const [applied, apply] = useState(form)
  const [cursors, setCursors] = useState<readonly RecordPage['cursor'][]>([])
  const [isLive, setLive] = useState(true)
  const [frozen, setFrozen] = useState<RecordPage>()
  const [view, setView] = useState('JSON')
  const [resent, setResent] = useState<RecordView>()
  const [choices, setChoices] = useState(0)
  const proto = useMemo(() => storedProto(applied.topic), [applied.topic, choices])
  const { body, flags } = queryOf(applied)
  const isNewest = applied.from === 'Newest'
  const cursor = cursors.at(-1)
  const read = async (previous?: RecordPage): Promise<RecordPage> => {
    const page = await request<RecordPage>('POST', '/v1/console/records/read', {
      ...body,
      proto,
      cursor: isNewest ? previous?.cursor : cursor,
    })
    if (!isNewest || previous === undefined) return page
    return {
      ...page,
      records: [...previous.records, ...page.records].slice(-TAIL_MAX),
      scanned: previous.scanned + page.scanned,
    }
  }
  const loaded = useLoaded(
    JSON.stringify([body, cursor, choices]),
    read,
    isNewest && isLive ? 1000 : Infinity,
  )
  const page = frozen ?? loaded.data
  const follow = (on: boolean): void => {
    setLive(on)
    setFrozen(on ? undefined : page)
  }
  const submit = (event: Event): void => {
    event.preventDefault()
    apply(form)
    setCursors([])
    follow(true)
  }
  const save = (): void =>
    download(
      `${applied.topic}.ndjson`,
      (page?.records ?? [])
        .map(({ decodedKey: _, decodedValue: __, ...it }) => `${JSON.stringify(it)}\n`)
        .join(''),
    )
  return (
    <>
      {resent && (
        <Resend
          record={resent}
          proto={proto}
          topics={names}
          onSent={() => follow(true)}
          onClose={() => setResent(undefined)}
        />
      )}
      <Heading title="Records">
        <Opener
          label="Protobuf"
          dialog={(close) => (
            <ChooseProto
              topic={applied.topic}
              onClose={close}
              onChosen={() => {
                setChoices(choices + 1)
                follow(true)
              }}
            />
          )}
        />
        <button type="button" disabled={!page?.records.length} onClick={save}>
          Export
        </button>
        <Opener
          label="Produce"
          class="primary"
          dialog={(close) => (
            <Produce topic={applied.topic} onClose={close} onSent={() => follow(true)} />
          )}
        />
      </Heading>
      <Card>
        <form class="action" onSubmit={submit}>
          <div class="row wrap">
            <Field label="Topic" required suggestions={names} {...field('topic')} />
            <Field label="Partition" kind="number" placeholder="all" {...field('partition')} />
            <Field
              label="From"
              choices={['Newest', 'Oldest', 'Offset', 'Time']}
              {...field('from')}
            />
            {form.from === 'Offset' && (
              <Field label="Offset" kind="number" required {...field('offset')} />
            )}
            {form.from === 'Time' && (
              <Field label="Local time" kind="datetime-local" required {...field('time')} />
            )}
            <Field label="Key matches" placeholder="cart-*" {...field('key')} />
            <Field label="Value contains" {...field('value')} />
            <Field label="Header" placeholder="name=glob" {...field('header')} />
            <button type="submit">Read</button>
          </div>
          <Command
            text={useCommand()('consume', [applied.topic], [...flags, ...protoFlags(proto)])}
          />
        </form>
      </Card>
      <Card
        title={<bdi>{applied.topic}</bdi>}
        tools={
          <>
            {isNewest && <Check label="Live" value={isLive} onValue={follow} />}
            <span class="segments">
              {['JSON', 'Text', 'Hex'].map((it) => (
                <button
                  key={it}
                  type="button"
                  aria-pressed={it === view}
                  onClick={() => setView(it)}
                >
                  {it}
                </button>
              ))}
            </span>
          </>
        }
      >
        <Loaded of={{ ...loaded, data: page }}>
          {({ records, notes, scanned, hasMore, cursor: next }) => (
            <>
              {notes.map((note) => (
                <p key={note} class="notice warn">
                  {note}
                </p>
              ))}
              {records.length === 0 ? (
                <Empty
                  title={
                    scanned > 0 ? `None of ${plural(scanned, 'record')} matches` : 'No records here'
                  }
                >
                  {isNewest
                    ? 'New records appear as they arrive.'
                    : hasMore && 'Next searches further.'}
                </Empty>
              ) : (
                <Table columns={['Time', '#Partition', '#Offset', 'Key', 'Value']}>
                  {(isNewest ? records.toReversed() : records).map((it) => (
                    <Row
                      key={`${it.partition}/${it.offset}`}
                      record={it}
                      view={view}
                      onOpen={() => isNewest && follow(false)}
                      onResend={() => setResent(it)}
                    />
                  ))}
                </Table>
              )}
              <div class="footer">
                <span>
                  {plural(records.length, 'record')} shown, {count(scanned)} read
                </span>
                {!isNewest && (
                  <button
                    type="button"
                    disabled={cursors.length === 0}
                    onClick={() => setCursors(cursors.slice(0, -1))}
                  >
                    Previous
                  </button>
                )}
                {!isNewest && (
                  <button
                    type="button"
                    disabled={!hasMore}
                    onClick={() => setCursors([...cursors, next])}
                  >
                    Next
                  </button>
                )}
              </div>
            </>
          )}
        </Loaded>
      </Card>
    </>
  )
}

/** The request, and the flags of `consume` that read the same. */
function queryOf(form: Form): { body: object; flags: string[] } {
  const { topic, partition, offset, key, header } = form
  const timestamp = new Date(form.time).getTime()
  const places: Record<string, [unknown, ...string[]]> = {
    Oldest: ['oldest'],
    Offset: [{ offset }, '-o', offset],
    Time: [{ timestamp }, '-o', `@${timestamp}`],
  }
  const [from, ...flags] = places[form.from] ?? ['newest', '--tail', String(TAIL_MAX)]
  const value = form.value && `*${form.value.replace(/[*?\\]/g, '\\$&')}*`
  const given = {
    '-p': partition,
    '--filter-key': key,
    '--filter-value': value,
    '--filter-header': header,
  }
  const filter = {
    filterKey: key || undefined,
    filterValue: value || undefined,
    filterHeader: header ? [header] : undefined,
  }
  return {
    body: { topic, from, filter, partition: partition === '' ? undefined : Number(partition) },
    flags: [
      ...flags,
      ...Object.entries(given)
        .filter(([, word]) => word !== '')
        .flat(),
    ],
  }
}

function Row({
  record,
  view,
  onOpen,
  onResend,
}: {
  record: RecordView
  view: string
  onOpen: () => void
  onResend: () => void
}): VNode {
  const [isOpen, setOpen] = useState(false)
  const toggle = (): void => {
    if (!isOpen) onOpen()
    setOpen(!isOpen)
  }
  const whole = (bytes: RecordView['key']): string =>
    bytesText(bytes, view, DETAIL_CHARACTERS, true)
  const shown = (bytes: RecordView['key'], decoded?: DecodedView): RecordView['key'] =>
    view === 'JSON' && decoded && 'json' in decoded ? decoded.json : bytes
  const [key, value] = [
    shown(record.key, record.decodedKey),
    shown(record.value, record.decodedValue),
  ]
  const origin = (decoded?: DecodedView): string | undefined =>
    decoded &&
    ('error' in decoded
      ? ` · not decoded: ${decoded.error}`
      : ` · ${decoded.schemaId === undefined ? decoded.message : `schema ${decoded.schemaId}`}`)
  return (
    <>
      <tr>
        <td>
          <button type="button" class="plain" aria-expanded={isOpen} onClick={toggle}>
            {time(record.timestamp)}
          </button>
        </td>
        <td class="number">{record.partition}</td>
        <td class="number">{count(record.offset)}</td>
        <td class={`mono clip key ${record.key === null ? 'muted' : ''}`}>
          {bytesText(key, view, CELL_CHARACTERS, false)}
        </td>
        <td class={`mono clip ${record.value === null ? 'muted' : ''}`}>
          {bytesText(value, view, CELL_CHARACTERS, false)}
        </td>
      </tr>
      {isOpen && (
        <tr class="detail">
          <td colSpan={5}>
            <h3>Key{origin(record.decodedKey)}</h3>
            <pre>{whole(key)}</pre>
            <h3>Value{origin(record.decodedValue)}</h3>
            <pre>{whole(value)}</pre>
            {record.headers.length > 0 && <h3>Headers</h3>}
            {record.headers.slice(0, 100).map(({ key, value }, at) => (
              <pre key={at}>
                {key}: {whole(value)}
              </pre>
            ))}
            <p>
              <button type="button" class="primary" onClick={onResend}>
                Send again
              </button>
            </p>
          </td>
        </tr>
      )}
    </>
  )
}

function Produce({
  topic,
  onClose,
  onSent,
}: {
  topic: string
  onClose: () => void
  onSent: () => void
}): VNode {
  const [form, field] = useFields({ key: '', value: '', headers: '', partition: '' })
  const [isTombstone, setTombstone] = useState(false)
  const search = `${topic}-`
  const subjects = useLoaded<Page<string> | undefined>(
    search,
    // Without a registry that answers, there are no subjects to offer.
    () =>
      request<Page<string>>('GET', withQuery('/v1/console/subjects', { search })).catch(
        () => undefined,
      ),
    Infinity,
  ).data?.items
  const [typed, setTyped] = useState<{ key?: string; value?: string }>({})
  const subjectOf = (part: 'key' | 'value'): string | undefined =>
    (typed[part] ?? subjects?.find((it) => it === search + part)) || undefined
  const [keySubject, valueSubject] = [subjectOf('key'), subjectOf('value')]
  const headers = pairsOf(form.headers)
  const record = {
    key: form.key || null,
    value: isTombstone ? null : form.value,
    partition: form.partition ? Number(form.partition) : undefined,
  }
  const line = valueSubject ? record.value?.replace(/\s*[\r\n]\s*/g, ' ') : record.value
  const isOneLine = /^[^\r\n]+$/.test(line ?? '')
  const input = isOneLine ? (line ?? '') : JSON.stringify({ key: record.key, value: record.value })
  const flags = [
    ...(isOneLine ? (form.key ? ['-k', form.key] : []) : ['--ndjson']),
    ...(keySubject ? ['--key-schema', keySubject] : []),
    ...(valueSubject ? ['--schema', valueSubject] : []),
    ...(form.partition ? ['-p', form.partition] : []),
    ...headers.flatMap((pair) => ['-H', pair.join(':')]),
  ]
  const command = `printf '%s\\n' ${shellWord(input)} | ${useCommand()('produce', [topic], flags)}`
  const run = async (): Promise<void> => {
    expectHeaders(form.headers)
    await request('POST', '/v1/console/records', {
      topic,
      ...record,
      headers,
      keySubject,
      valueSubject,
    })
    onSent()
  }
  return (
    <ActionDialog
      title="Produce a record"
      label="Send"
      onClose={onClose}
      command={command}
      run={run}
    >
      <div class="row">
        <Field label="Key" placeholder="none" {...field('key')} />
        <Field label="Partition" kind="number" placeholder="by key" {...field('partition')} />
      </div>
      {subjects && (
        <div class="row">
          {(['key', 'value'] as const).map((part) => (
            <Field
              key={part}
              label={`Subject of the ${part}`}
              placeholder="none"
              suggestions={subjects}
              value={subjectOf(part) ?? ''}
              onValue={(it) => setTyped({ ...typed, [part]: it })}
            />
          ))}
        </div>
      )}
      {!isTombstone && <Field label="Value" kind="lines" {...field('value')} />}
      <Check label="Tombstone (null value)" value={isTombstone} onValue={setTombstone} />
      <Field
        label="Headers, one per line"
        kind="lines"
        placeholder="name=value"
        {...field('headers')}
      />
    </ActionDialog>
  )
}
