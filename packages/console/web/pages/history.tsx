// History: what the brokers have done for clients, with links to the records.

import type { HistoryRow, HistoryView } from '@actorlog/console'
import { Fragment, type VNode } from 'preact'
import { useRef, useState } from 'preact/hooks'
import { request, withQuery } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { count, link, plural, time } from '../format.ts'
import { EventRow, useHistoryFilters } from '../history-parts.tsx'
import { Card, Check, Command, Empty, Heading, Loaded, Pager, Table } from '../parts.tsx'
import { useLoaded } from '../polling.ts'

export function HistoryPage(): VNode {
  const [page, setPage] = useState(0)
  const filters = useHistoryFilters(() => setPage(0))
  const given = Object.entries(filters.given)
  const [pausedAt, setPausedAt] = useState<number>()
  const path = withQuery('/v1/console/history', { ...filters.given, page })
  const until = useRef(pausedAt)
  until.current = pausedAt
  const load = async (shown: HistoryView | undefined): Promise<HistoryView> => {
    if (until.current !== undefined)
      return shown ?? (await request('GET', `${path}&until=${until.current}`))
    const view = await request<HistoryView>('GET', path)
    return until.current === undefined ? view : (shown ?? view)
  }
  const polled = useLoaded(path, load, 1000)
  const live = (
    <Check
      label="Live"
      value={pausedAt === undefined}
      onValue={(on) => setPausedAt(on ? undefined : (polled.data?.now ?? Date.now()))}
    />
  )
  const flags = ['--history', ...given.flatMap(([name, value]) => [`--${name}`, value])]
  return (
    <>
      <Heading title="History" />
      <Card>
        <form class="action" onSubmit={(event) => event.preventDefault()}>
          <div class="row wrap">{filters.fields(polled.data?.names)}</div>
          <Command text={useCommand()('logs', [], flags)} />
        </form>
      </Card>
      <Card title="Events, newest first" tools={live}>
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
      {rows.map((it) => (
        <EventRow
          key={`${it.timestamp} ${it.subject} ${it.message}`}
          event={it}
          time={time(it.timestamp)}
        >
          {it.records && <RecordLinks {...it.records} />}
        </EventRow>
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
