// The dead letters and the blocked ids of a kind of entity or of a processor, each with its cause, to retry or skip.

import type { FailuresView, FailureView, RecordAddress, RecordView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { ActionDialog, Opener } from '../actions.tsx'
import { ApiError, request, withQuery } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { count, keyWord, link, plural, recordLink, time } from '../format.ts'
import { BytesView } from '../json-view.tsx'
import { Badge, Card, Empty, Loaded, Pager, Table } from '../parts.tsx'
import { useLoaded, usePolled } from '../polling.ts'
import { storedProto } from './protobuf.tsx'
import { shown } from './record-table.tsx'

type Verb = 'retry' | 'skip'

/** `kind` is the name of a kind of entity, or of a processor. */
interface Program {
  readonly type: 'entity' | 'processor'
  readonly kind: string
}

const VALUE_CHARACTERS = 200
const LABELS = { retry: 'Retry', skip: 'Skip' }
const STATUSES = { dead: 'Dead letter', held: 'Held', retrying: 'Retrying' }
const WORDS = {
  entity: {
    work: 'message',
    id: 'Id',
    nothing: 'No dead letter is left, and no entity is held.',
    ofDeadLetter: {
      retry:
        'A dead letter is sent to its entity again, once, behind the messages that it has by now.',
      skip: 'A dead letter leaves this list for good, and is not handled.',
    },
    ofBlocked: {
      retry: 'A held or retrying message is attempted now.',
      skip: 'A held or retrying message becomes a dead letter, or its ask fails, and the entity goes on.',
    },
  },
  processor: {
    work: 'record',
    id: 'Key',
    nothing: 'No dead letter is left, and no key is blocked.',
    ofDeadLetter: {
      retry:
        "A dead letter's record is sent to the input again, once, behind the records that are there by now.",
      skip: 'A dead letter leaves this list for good, and is not processed.',
    },
    ofBlocked: {
      retry: 'What blocks a key is attempted now.',
      skip: 'What blocks a key becomes a dead letter, and the key goes on.',
    },
  },
}

export function Failures(of: Program): VNode {
  const { type, kind } = of
  const words = WORDS[type]
  const [page, setPage] = useState(0)
  const path = withQuery(`/v1/console/${type}-failures`, { kind, page })
  const view = usePolled<FailuresView>(path, 3000)
  const { deadLetters = 0, blocked = 0 } = view.data ?? {}
  const tools = Boolean(deadLetters || blocked) && (
    <>
      <Decision of={of} verb="retry" />
      <Decision of={of} verb="skip" />
    </>
  )
  return (
    <Card title={`Failed ${words.work}s`} tools={tools}>
      <Loaded of={view}>
        {({ failures }) =>
          failures.total === 0 ? (
            deadLetters !== null && <Empty title="Nothing to deal with">{words.nothing}</Empty>
          ) : (
            <>
              <Table
                columns={[
                  words.id,
                  'Status',
                  'Since',
                  '#Attempts',
                  'Message',
                  ...(type === 'processor' ? ['Value'] : []),
                  'Cause',
                  '',
                ]}
              >
                {failures.items.map((it) => (
                  <Row key={`${it.offset} ${it.sequence} ${it.id}`} of={of} failure={it} />
                ))}
              </Table>
              <Pager of={failures} page={page} onPage={setPage} />
              <div class="footer">
                {plural(deadLetters, 'dead letter')} · {plural(blocked, `blocked ${words.work}`)}
              </div>
            </>
          )
        }
      </Loaded>
    </Card>
  )
}

function Row({ of, failure }: { of: Program; failure: FailureView }): VNode {
  const { id, decodedKey, status, since, attempts, call, error, pending, record, valueAt } = failure
  const address =
    of.type === 'entity'
      ? withQuery(link('entities', of.kind), { id })
      : withQuery(link('processors', of.kind), { key: keyWord(id) })
  return (
    <tr>
      <td class="text">
        <a href={address}>{keyWord(id)}</a>
        {decodedKey !== undefined && ` (${decodedKey})`}
      </td>
      <td>
        <Badge tone={status === 'dead' ? 'bad' : 'warn'}>{STATUSES[status]}</Badge>{' '}
        {pending && <Badge tone="info">{LABELS[pending]} pending</Badge>}
      </td>
      <td>{since === undefined ? '–' : time(since)}</td>
      <td class="number">{count(attempts)}</td>
      <td class="text">{record ? <a href={recordLink(record)}>{call}</a> : call}</td>
      {of.type === 'processor' && (
        <td class="text mono">
          {valueAt ? <FailedValue at={valueAt} topic={(record ?? valueAt).topic} /> : '–'}
        </td>
      )}
      <td class="text">{error}</td>
      <td>
        <div class="tools">
          <Decision of={of} verb="retry" failure={failure} />
          <Decision of={of} verb="skip" failure={failure} />
        </div>
      </td>
    </tr>
  )
}

/** `topic` is the one whose `.proto` files decode it. */
function FailedValue({ at, topic }: { at: RecordAddress; topic: string }): VNode {
  const read = (): Promise<RecordView | ApiError> =>
    request<RecordView>('POST', '/v1/console/records/get', {
      ...at,
      proto: storedProto(topic),
    }).catch((cause: unknown) => {
      // A record that has been deleted is not asked for again.
      if (cause instanceof ApiError && cause.status === 404) return cause
      throw cause
    })
  const { data, error } = useLoaded<RecordView | ApiError>(
    recordLink(at),
    async (known) => known ?? (await read()),
    Infinity,
  )
  if (data === undefined || data instanceof ApiError)
    return <span class="muted">{(data ?? error)?.message ?? '…'}</span>
  return (
    <BytesView
      bytes={shown(data.value, data.decodedValue, 'JSON')}
      view="JSON"
      max={VALUE_CHARACTERS}
    />
  )
}

/** Without a `failure`, for all. */
function Decision(props: { of: Program; verb: Verb; failure?: FailureView }): VNode {
  const { verb, failure } = props
  const { type, kind } = props.of
  const words = WORDS[type]
  const command = useCommand()
  const label = failure === undefined ? `${LABELS[verb]} all` : LABELS[verb]
  const { id, offset, sequence } = failure ?? {}
  const flags = offset === undefined ? ['--blocked'] : ['--offset', offset]
  return (
    <Opener
      label={label}
      dialog={(onClose) => (
        <ActionDialog
          title={
            failure
              ? `${label} ${failure.call} of ${id}`
              : `${label} failed ${words.work}s of ${kind}`
          }
          label={label}
          isDangerous={verb === 'skip'}
          command={
            id === undefined
              ? command(`${type} ${verb}`, [kind], ['--all'])
              : command(`${type} ${verb}`, [kind, id], flags)
          }
          run={async () => {
            const choice = failure === undefined ? { all: true } : { id, offset, sequence }
            const path = `/v1/console/${type}-failures/${verb}`
            return settledText(type, verb, await request('POST', path, { kind, ...choice }))
          }}
          onClose={onClose}
        >
          {sequence === undefined && <p>{words.ofDeadLetter[verb]}</p>}
          {offset === undefined && <p>{words.ofBlocked[verb]}</p>}
        </ActionDialog>
      )}
    />
  )
}

function settledText(
  type: Program['type'],
  verb: Verb,
  settled: { deadLetters: number; blocked: number; kept?: { count: number; reason: string } },
): string {
  const letters = plural(settled.deadLetters, 'dead letter')
  const parts = [
    settled.deadLetters > 0 &&
      (verb === 'retry' ? `Sent ${letters} again.` : `Skipped ${letters}.`),
    settled.blocked > 0 &&
      `Sent the order to ${verb} ${plural(settled.blocked, `blocked ${WORDS[type].work}`)}.`,
    (verb === 'retry' || settled.blocked > 0) &&
      `It takes effect once a process that runs the ${type} has taken it.`,
    settled.kept &&
      `${plural(settled.kept.count, 'dead letter')} cannot be retried: ${settled.kept.reason}.`,
  ]
  return parts.filter(Boolean).join(' ')
}
