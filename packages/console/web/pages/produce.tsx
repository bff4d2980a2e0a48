// The dialog that writes one record: a new one, or one that is sent again. `decideWrite` says what it writes.

import type { ProtoChoice, RecordAddress, RecordView, TopicSubjects } from '@actorlog/console'
import type { VNode } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import type { ProduceCommand } from '../../src/produce-command.ts'
import {
  type Decision,
  decideWrite,
  editorOf,
  type Part,
  type RecordDraft,
  takesTopicSubject,
} from '../../src/record-draft.ts'
import { earlierPartition, originOf } from '../../src/record-origin.ts'
import { ActionDialog } from '../actions.tsx'
import { ApiError, apiErrorOf, request, withQuery } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { count, expectHeaders, headersOf, recordLink, shellWord } from '../format.ts'
import { Check, Field, Loaded, useFields } from '../parts.tsx'
import { useLoaded } from '../polling.ts'
import { PartEditor } from './part-editor.tsx'
import { storedProto } from './protobuf.tsx'

const HEADERS_MAX = 100
const PARTS = ['key', 'value'] as const

interface Props {
  /** The topic of a new record, or the record to send again. */
  from: string | RecordView
  /** What a request needs to decode records as the page does. */
  decoding: {
    readonly keyFormat?: string
    readonly valueFormat?: string
    readonly proto?: ProtoChoice
  }
  topics: readonly string[]
  onSent: (sent: RecordAddress) => void
  onClose: () => void
}

export function Produce({ from, decoding, topics, onSent, onClose }: Props): VNode {
  const row = typeof from === 'string' ? undefined : from
  // A row has only the start of long JSON.
  const mayBeCut = [row?.decodedKey, row?.decodedValue].some(
    (it) => it && 'json' in it && it.format === undefined,
  )
  const whole = useLoaded<RecordView | undefined>(
    'once',
    async (loaded) => loaded ?? (row && mayBeCut ? await wholeRecord(row, decoding) : undefined),
    Infinity,
  )
  const original = mayBeCut ? whole.data : row
  const [form, field] = useFields({
    topic: typeof from === 'string' ? from : (originOf(from)?.topic ?? from.topic),
    partition: '',
    headers: '',
  })
  const [texts, setTexts] = useState<RecordDraft['texts']>({})
  const [subjects, setSubjects] = useState<RecordDraft['subjects']>({})
  const [messages, setMessages] = useState<NonNullable<RecordDraft['messages']>>({})
  const [dialogId] = useState(() => crypto.getRandomValues(new Uint32Array(4)).join('-'))
  const [isTombstone, setTombstone] = useState(row?.value === null)
  const [removedHeaders, setRemoved] = useState<readonly string[]>([])
  const [skipsRegistry, setSkipsRegistry] = useState(false)
  // Send waits for the lookup that is under way: the browser would hold back a second one until that has ended.
  const pending = useMemo<{ lookup?: Promise<TopicSubjects> }>(() => ({}), [form.topic])
  const lookUp = (): Promise<TopicSubjects> => {
    const path = withQuery('/v1/console/topic-subjects', { topic: form.topic })
    pending.lookup ??= request<TopicSubjects>('GET', path).finally(() => {
      pending.lookup = undefined
    })
    return pending.lookup
  }
  const registry = useLoaded<TopicSubjects>(form.topic, lookUp, Infinity)
  const topicProto = useMemo(() => storedProto(form.topic), [form.topic])
  const draft: RecordDraft = {
    ...{ original, texts, subjects, messages, isTombstone, removedHeaders },
    topic: form.topic,
    partition: form.partition ? Number(form.partition) : undefined,
    headers: headersOf(form.headers),
    formats: { key: decoding.keyFormat, value: decoding.valueFormat },
    // Another tab may have stored other files since the page has decoded the record.
    proto: row ? decoding.proto : topicProto,
    topicSubjects: (!skipsRegistry && registry.data) || {},
  }
  const decision = decideWrite(draft)
  const write = 'write' in decision ? decision.write : undefined
  // The text may be JSON that a subject of the topic has to encode.
  const waitsForRegistry =
    registry.data === undefined &&
    !skipsRegistry &&
    PARTS.some((part) => {
      const isWritten = write?.[part] === undefined ? original?.[part] : write[part]
      return takesTopicSubject(draft, part) && isWritten && editorOf(draft, part).form === 'text'
    })
  const run = async (): Promise<VNode> => {
    expectHeaders(form.headers)
    const final = waitsForRegistry
      ? decideWrite({ ...draft, topicSubjects: await lookUp().catch(unknownSchemas) })
      : decision
    if ('problem' in final) throw new ApiError(400, final.problem)
    const path = `/v1/console/records${row ? '/resend' : ''}`
    const sent = await request<RecordAddress>('POST', path, { ...final.write, writeId: dialogId })
    onSent(sent)
    return <SentResult {...sent} />
  }
  const commandOf = useCommand()
  const command = (): string | VNode => {
    if (row && !original) return <span />
    if (waitsForRegistry)
      return (
        <p class="muted">The command waits for the schema registry. {registry.error?.message}</p>
      )
    if ('problem' in decision) return <p class="muted">{decision.problem}</p>
    if (!decision.command) return <p class="muted">No single command writes this record.</p>
    return pipeOf(decision.command) + commandOf('produce', [form.topic], decision.command.flags)
  }
  const editor = (part: Part): VNode => (
    <PartEditor
      part={part}
      draft={draft}
      suggestions={registry.data?.suggestions}
      onText={(text) => setTexts((old) => ({ ...old, [part]: text }))}
      onSubject={(subject) => setSubjects((old) => ({ ...old, [part]: subject }))}
      onMessage={(chosen) => setMessages((old) => ({ ...old, [part]: chosen }))}
    />
  )
  const kept = original && write?.key === undefined && earlierPartition(original, form.topic)
  const names = [...new Set(original?.headers.map((it) => it.key))].slice(0, HEADERS_MAX)
  const fields = (): VNode => (
    <>
      <div class="row">
        <Field label="To topic" required suggestions={topics} {...field('topic')} />
        <Field
          label="Partition"
          kind="number"
          placeholder={typeof kept === 'number' ? String(kept) : 'by key'}
          {...field('partition')}
        />
      </div>
      {editor('key')}
      {!isTombstone && editor('value')}
      <Check label="Tombstone (null value)" value={isTombstone} onValue={setTombstone} />
      {names.map((name) => (
        <Check
          key={name}
          label={`Keep the header ${name}`}
          value={!removedHeaders.includes(name)}
          onValue={(keeps) =>
            setRemoved(
              keeps ? removedHeaders.filter((it) => it !== name) : [...removedHeaders, name],
            )
          }
        />
      ))}
      <Field
        label={`Headers${row ? ' to add or replace' : ''}, one per line`}
        kind="lines"
        placeholder="name=value"
        {...field('headers')}
      />
      {(skipsRegistry || (waitsForRegistry && registry.error)) && (
        <Check label="Send without a schema" value={skipsRegistry} onValue={setSkipsRegistry} />
      )}
      {row && !waitsForRegistry && <Changes decision={decision} />}
    </>
  )
  return (
    <ActionDialog
      title={row ? 'Send this record again' : 'Produce a record'}
      label="Send"
      isDisabled={row && !original}
      needsClick={!row && !texts.value && !isTombstone}
      onClose={onClose}
      command={command()}
      run={run}
    >
      {mayBeCut ? <Loaded of={whole}>{fields}</Loaded> : fields()}
    </ActionDialog>
  )
}

function SentResult({ topic, partition, offset }: RecordAddress): VNode {
  return (
    <>
      Sent to <bdi>{topic}</bdi>:{' '}
      <a href={recordLink({ topic, partition, offset })}>
        partition {partition}, offset {count(offset)}
      </a>
      .
    </>
  )
}

function Changes({ decision }: { decision: Decision }): VNode | null {
  if ('problem' in decision) return null
  const { key, value, headers, removedHeaders = [] } = decision.write
  const edited = [
    key !== undefined && 'key',
    value !== undefined && 'value',
    headers.length + removedHeaders.length > 0 && 'headers',
  ].filter(Boolean)
  return (
    <p class="muted">
      {edited.length === 0
        ? 'The key, the value and the headers keep their exact bytes.'
        : `Edited: ${edited.join(', ')}. The rest keeps its exact bytes.`}{' '}
      The timestamp is new.
    </p>
  )
}

function wholeRecord(row: RecordView, decoding: object): Promise<RecordView> {
  const { topic, topicId, partition } = row
  const body = { topic, topicId, partition, offset: String(row.offset), ...decoding }
  return request('POST', '/v1/console/records/get', body)
}

function unknownSchemas(cause: unknown): never {
  const { status, message, hint } = apiErrorOf(cause)
  throw new ApiError(
    status,
    `Nothing was sent, as the topic's schemas are unknown: ${message}`,
    hint,
  )
}

function pipeOf({ input, isLine }: ProduceCommand): string {
  return input === undefined ? '' : `printf ${isLine ? "'%s\\n'" : '%s'} ${shellWord(input)} | `
}
