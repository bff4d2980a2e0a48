// Records: tail, seek, search, produce and export.

import type { RecordPage, RecordView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { protoFlags } from '../../src/produce-command.ts'
import { ActionButton, Opener } from '../actions.tsx'
import { addressed, setAddress, useAddressed } from '../address.ts'
import { request } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { count, link, plural, time } from '../format.ts'
import { Card, Check, Command, Empty, Field, Heading, Loaded, useFields } from '../parts.tsx'
import { useLoaded, usePolled } from '../polling.ts'
import { Produce } from './produce.tsx'
import { ChooseProto, storedProto } from './protobuf.tsx'
import { exportMatches, exportPage } from './record-export.ts'
import { olderThan, type TopicState, useTopicState, withAdded } from './record-pages.ts'
import {
  addressedForm,
  addressOf,
  FORMATS,
  type Form,
  formatFlags,
  queryOf,
  STARTS,
  TRANSACTIONS,
} from './record-query.ts'
import { SearchStatus, useSearch } from './record-search.tsx'
import { RecordDetail, RecordTable, type Showing, useCurrentStates } from './record-table.tsx'

const NO_MATCH = {
  searching: 'No match yet',
  stopped: 'No match so far',
  full: 'No match so far',
  partial: 'No match in the partitions that respond',
  complete: 'No match',
}
const NO_PAGE: RecordPage = {
  records: [],
  cursor: {},
  hasMore: false,
  scanned: 0,
  notes: [],
  topicId: undefined,
}
const VIEWS = ['JSON', 'Text', 'Hex']

export function RecordsPage({ name }: { name?: string }): VNode {
  const topics = usePolled<string[]>(
    '/v1/console/topic-names',
    name === undefined ? 3000 : Infinity,
  )
  const names = topics.data ?? []
  const topic = name ?? names[0]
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
  const [form, field] = useFields<keyof Form>(addressedForm(first))
  const [applied, apply] = useState(form)
  const [linked, setLinked] = useState(addressed('record'))
  // For each page after the first, what its request adds to that of the first.
  const [turns, setTurns] = useState<readonly object[]>([])
  const [reread, setReread] = useState<Reread>()
  const [isLive, setLive] = useState(true)
  const [frozen, setFrozen] = useState<RecordPage>()
  const [view, setView] = useAddressed('view', VIEWS)
  const [keysAs, setKeysAs] = useAddressed('keys', FORMATS)
  const [valuesAs, setValuesAs] = useAddressed('values', FORMATS)
  const [resent, setResent] = useState<RecordView>()
  const [attempt, setAttempt] = useState(0)
  const proto = useMemo(() => storedProto(applied.topic), [applied.topic, attempt])
  const [keyFormat, valueFormat] = [keysAs, valuesAs].map((it) =>
    it === FORMATS[0] ? undefined : it,
  )
  const decoding = { proto, keyFormat, valueFormat }
  const { body, flags, isSearch } = queryOf(applied)
  const isNewest = applied.from === 'Newest'
  const canFollow = isNewest && applied.until === ''
  const turn = turns.at(-1)
  const isFollowing = canFollow && isLive && turn === undefined
  const asked = useMemo(
    () => JSON.stringify({ ...body, ...decoding, ...turn }),
    [applied, proto, keysAs, valuesAs, turn],
  )
  const read = async (previous?: RecordPage): Promise<RecordPage | undefined> => {
    if (isSearch) return undefined
    const known = isNewest && turn === undefined ? previous : undefined
    const page = await request<RecordPage>('POST', '/v1/console/records/read', {
      ...JSON.parse(asked),
      ...(known && { cursor: known.cursor }),
      ...(previous && { topicId: previous.topicId }),
    })
    return known ? withAdded(known, page) : page
  }
  const browsed = useLoaded<RecordPage | undefined>(
    `${attempt} ${asked}`,
    read,
    isFollowing && !isSearch ? 1000 : Infinity,
  )
  const search = useSearch(isSearch ? asked : undefined, attempt, isNewest, isFollowing)
  const page: RecordPage | undefined = isSearch
    ? search.data && {
        ...search.data,
        hasMore: search.data.state === 'full',
        hasOlder: search.data.matched > search.data.records.length,
      }
    : (frozen ?? browsed.data)
  const { error } = isSearch ? search : browsed
  const polledState = useTopicState(applied.topic, page)
  const topicState =
    polledState !== 'deleted' && error?.code === 'INCONSISTENT_TOPIC_ID' ? 'replaced' : polledState
  const exists = topicState === 'present' || topicState === 'trimmed'
  const follow = (on: boolean): void => {
    setLive(on)
    setFrozen(on ? undefined : page)
  }
  const showNewest = (): void => {
    if (isNewest) setTurns([])
    follow(true)
  }
  const turnTo = (next: readonly object[]): void => {
    setTurns(next)
    follow(true)
  }
  const restart = (): void => {
    setLinked(undefined)
    setAttempt((it) => it + 1)
    turnTo([])
  }
  const readAgain = (): void => {
    setAddress({ record: '' })
    setReread({ after: topicState, at: Date.now() })
    restart()
  }
  useEffect(() => {
    if ((topicState === 'replaced' || topicState === 'trimmed') && isFollowing) readAgain()
  }, [topicState, isFollowing])
  const path = link('records', applied.topic)
  /** A choice that takes effect at once. */
  const choose =
    (set: (value: string) => void) =>
    (value: string): void => {
      setAddress({}, { path })
      set(value)
      if (set !== setView) follow(true)
    }
  const submit = (event: Event): void => {
    event.preventDefault()
    setAddress(
      { ...addressOf(form), record: '' },
      { path: link('records', form.topic), isNewEntry: true },
    )
    apply(form)
    setReread(undefined)
    restart()
  }
  // Until a search has read everything, newer matches may still push others off its page.
  const isSearching = search.data?.state === 'searching' || search.data?.state === 'stopped'
  const showing: Showing = { view, decoding, onResend: setResent }
  const save = async (): Promise<string> =>
    isSearch && exists
      ? await exportMatches(applied.topic, { ...body, ...decoding, topicId: page?.topicId })
      : exportPage(applied.topic, page?.records ?? [])
  const typedTopic = form.topic || applied.topic
  const produce = (from: string | RecordView, onClose: () => void): VNode => (
    <Produce
      from={from}
      decoding={decoding}
      topics={names}
      onSent={(it) => {
        if (it.topic === applied.topic) showNewest()
      }}
      onClose={onClose}
    />
  )
  return (
    <>
      {resent && produce(resent, () => setResent(undefined))}
      <Heading title="Records">
        <Opener
          label="Protobuf"
          dialog={(close) => (
            <ChooseProto
              topic={typedTopic}
              onClose={close}
              onChosen={() => {
                setAttempt(attempt + 1)
                follow(true)
              }}
            />
          )}
        />
        <ActionButton label="Export" isDisabled={!page?.records.length} run={save} />
        <Opener label="Produce" class="primary" dialog={(close) => produce(typedTopic, close)} />
      </Heading>
      <Card>
        <form class="action" onSubmit={submit}>
          <div class="row wrap">
            <Field label="Topic" required suggestions={names} {...field('topic')} />
            <Field label="Partition" kind="number" placeholder="all" {...field('partition')} />
            <Field label="From" choices={STARTS} {...field('from')} />
            {form.from === 'Offset' && (
              <Field label="Offset" kind="number" required {...field('offset')} />
            )}
            {form.from === 'Time' && (
              <Field
                label="Local time"
                kind="time"
                placeholder="14:05:09"
                required
                {...field('time')}
              />
            )}
            <Field label="Until" kind="time" placeholder="the end" {...field('until')} />
            <Field label="Transactions" choices={TRANSACTIONS} {...field('transactions')} />
          </div>
          <div class="row wrap">
            <Field label="Any text" placeholder="anywhere" {...field('text')} />
            <Field label="Key matches" placeholder="cart-*" {...field('key')} />
            <Field label="Value contains" {...field('value')} />
            <Field label="Header" placeholder="name=glob" {...field('header')} />
            <Field label="Field" placeholder="customer.id=42" {...field('field')} />
            <button type="submit">Read</button>
          </div>
          <Command
            text={useCommand()(
              'consume',
              [applied.topic],
              [...flags, ...formatFlags(decoding), ...protoFlags(proto)],
            )}
          />
        </form>
      </Card>
      {linked !== undefined && <Linked topic={applied.topic} place={linked} showing={showing} />}
      <Card
        title={<bdi>{applied.topic}</bdi>}
        tools={
          <>
            {canFollow && (
              <Check
                label="Live"
                value={isFollowing}
                onValue={(on) => (on ? showNewest() : follow(false))}
              />
            )}
            <Field
              label="Show keys as"
              choices={FORMATS}
              value={keysAs}
              onValue={choose(setKeysAs)}
            />
            <Field
              label="Show values as"
              choices={FORMATS}
              value={valuesAs}
              onValue={choose(setValuesAs)}
            />
            <span class="segments">
              {VIEWS.map((it) => (
                <button
                  key={it}
                  type="button"
                  aria-pressed={it === view}
                  onClick={() => choose(setView)(it)}
                >
                  {it}
                </button>
              ))}
            </span>
          </>
        }
      >
        <TopicNotice state={topicState} reread={reread} onRead={readAgain} />
        {isSearch && (
          <SearchStatus search={search} form={applied} isLaterPage={turn !== undefined} />
        )}
        <Loaded of={exists ? { error, data: page } : { data: page ?? NO_PAGE }}>
          {({ records, notes, scanned, hasMore, hasOlder, cursor, before, topicId }) => (
            <>
              {notes.map((note) => (
                <p key={note} class="notice warn">
                  {note}
                </p>
              ))}
              {records.length === 0 ? (
                <Empty
                  title={isSearch ? NO_MATCH[search.data?.state ?? 'searching'] : 'No records here'}
                >
                  {isFollowing &&
                    search.data?.state !== 'stopped' &&
                    'New records appear as they arrive.'}
                </Empty>
              ) : (
                <RecordTable
                  records={isNewest ? records.toReversed() : records}
                  showing={showing}
                  onOpen={() => isNewest && follow(false)}
                />
              )}
              <div class="footer">
                <span>
                  {plural(records.length, 'record')} shown, {count(scanned)} read
                </span>
                <button
                  type="button"
                  disabled={turn === undefined || !exists}
                  onClick={() => turnTo(turns.slice(0, -1))}
                >
                  {isNewest ? 'Newer' : 'Previous'}
                </button>
                <button
                  type="button"
                  disabled={!(isNewest ? hasOlder && !isSearching : hasMore) || !exists}
                  onClick={() => {
                    const older = isSearch && records[0] ? olderThan(records[0]) : { before }
                    turnTo([...turns, { ...(isNewest ? older : { cursor }), topicId }])
                  }}
                >
                  {isNewest ? 'Older' : 'Next'}
                </button>
              </div>
            </>
          )}
        </Loaded>
      </Card>
    </>
  )
}

/** Why and when the page has begun to read anew. */
interface Reread {
  readonly after: TopicState
  readonly at: number
}

/** Says that the records are gone, and which topic of this name they are from, once there has been more than one. */
function TopicNotice(props: {
  state: TopicState
  reread: Reread | undefined
  onRead: () => void
}): VNode | null {
  if (props.state === 'deleted')
    return (
      <p class="notice warn" role="status">
        This topic was deleted. The records below were read before that.
      </p>
    )
  if (props.state === 'replaced')
    return (
      <p class="notice warn" role="status">
        This topic was deleted and created again. The records below are from the old topic.{' '}
        <button type="button" class="plain" onClick={props.onRead}>
          Read the new topic
        </button>
      </p>
    )
  if (props.state === 'trimmed')
    return (
      <p class="notice warn" role="status">
        Records were deleted from this topic. Those below were read before that.{' '}
        <button type="button" class="plain" onClick={props.onRead}>
          Show what is left
        </button>
      </p>
    )
  if (props.reread === undefined) return null
  const since = `Since ${time(props.reread.at)}, the page shows`
  return (
    <p class="notice info" role="status">
      {props.reread.after === 'trimmed'
        ? `Records were deleted from this topic. ${since} what is left.`
        : `This topic was deleted and created again. ${since} the new topic.`}
    </p>
  )
}

/** The record that the address names, wherever it is in the topic. A link from the history also has the topic's id. */
function Linked({
  topic,
  place,
  showing,
}: {
  topic: string
  place: string
  showing: Showing
}): VNode {
  const [partition, offset, topicId] = place.split(':')
  const body = { topic, topicId, partition: Number(partition), offset, ...showing.decoding }
  const loaded = useLoaded<RecordView>(
    JSON.stringify(body),
    () => request('POST', '/v1/console/records/get', body),
    Infinity,
  )
  const [record] = useCurrentStates(loaded.data ? [loaded.data] : [])
  return (
    <Card
      title={`Partition ${partition}, offset ${offset}`}
      tools={record && <span class="muted">{time(record.timestamp)}</span>}
    >
      <Loaded of={{ ...loaded, data: record }}>
        {(it) => (
          <div class="detail linked">
            <RecordDetail record={it} showing={showing} />
          </div>
        )}
      </Loaded>
    </Card>
  )
}
