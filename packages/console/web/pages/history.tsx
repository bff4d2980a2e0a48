// History: what the brokers have done for clients, with links to the records.

import type { HistoryRow, HistoryView } from '@actorlog/console'
import { Fragment, type VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useAddressed } from '../address.ts'
import { withQuery } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { count, link, plural, time } from '../format.ts'
import { Card, Command, Empty, Field, Heading, Loaded, Pager, Table, type Tone } from '../parts.tsx'
import { usePolled } from '../polling.ts'

const TONES: Readonly<Record<string, Tone>> = {
  refused: 'bad',
  'schema-refused': 'bad',
  'connection-closed': 'bad',
  fault: 'bad',
  removed: 'warn',
  gap: 'warn',
}

export function HistoryPage(): VNode {
  const filters = {
    topic: useAddressed('topic'),
    group: useAddressed('group'),
    client: useAddressed('client'),
  }
  const [page, setPage] = useState(0)
  const given = Object.entries(filters).flatMap(([name, [value]]) =>
    value === '' ? [] : [[name, value] as const],
  )
  const polled = usePolled<HistoryView>(
    withQuery('/v1/console/history', { ...Object.fromEntries(given), page }),
  )
  const field = (label: string, name: keyof typeof filters): VNode => {
    const [value, setValue] = filters[name]
    return (
      <Field
        label={label}
        placeholder="all"
        suggestions={polled.data?.names[name] ?? []}
        value={value}
        onValue={(next) => {
          setValue(next)
          setPage(0)
        }}
      />
    )
  }
  const flags = ['--history', ...given.flatMap(([name, value]) => [`--${name}`, value])]
  return (
    <>
      <Heading title="History" />
      <Card>
        <form class="action" onSubmit={(event) => event.preventDefault()}>
          <div class="row wrap">
            {field('Topic', 'topic')}
            {field('Group', 'group')}
            {field('Client', 'client')}
          </div>
          <Command text={useCommand()('logs', [], flags)} />
        </form>
      </Card>
      <Card title="Events, newest first">
        <Loaded of={polled}>
          {(view) => (
            <>
              {view.dropped > 0 && (
                <p class="notice warn">
                  The history has dropped its {plural(view.dropped, 'oldest event')}.
                </p>
              )}
              {view.total > 0 ? (
                <Events rows={view.items} />
              ) : given.length > 0 ? (
                <Empty title="No event matches">A filter needs the whole name.</Empty>
              ) : (
                <Empty title="No events yet">They appear when a client uses the cluster.</Empty>
              )}
              <Pager of={view} page={page} onPage={setPage} />
            </>
          )}
        </Loaded>
      </Card>
    </>
  )
}

function Events({ rows }: { rows: readonly HistoryRow[] }): VNode {
  return (
    <Table columns={['Time', 'Client', 'Event', '#Offsets']}>
      {rows.map(({ kind, timestamp, subject, message, records }) => (
        <tr key={`${timestamp} ${subject} ${message}`} class="history">
          <td class="muted">{time(timestamp)}</td>
          <td class="subject" title={subject}>
            {subject}
          </td>
          <td class={`message ${TONES[kind] ?? ''}`}>{message}</td>
          <td class="number">{records && <RecordLinks {...records} />}</td>
        </tr>
      ))}
    </Table>
  )
}

function RecordLinks(records: NonNullable<HistoryRow['records']>): VNode {
  const { topic, topicId, partition, offsets, isTopicDeleted } = records
  if (isTopicDeleted) return <span class="muted">topic deleted</span>
  const addressOf = (offset: number): string =>
    withQuery(link('records', topic), {
      partition,
      from: 'Offset',
      offset,
      record: `${partition}:${offset}:${topicId}`,
    })
  return (
    <>
      {offsets.map((offset, at) => (
        <Fragment key={offset}>
          {at > 0 && ' to '}
          <a href={addressOf(offset)}>{count(offset)}</a>
        </Fragment>
      ))}
    </>
  )
}
