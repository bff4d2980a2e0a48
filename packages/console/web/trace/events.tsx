// The events of a trace that match the filters: their picture, their table, and their records.

import type { TraceEvent, TraceRecord, TraceView } from '@actorlog/console'
import { Fragment, type VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { TimeSpan } from '../../src/history-filter.ts'
import { secondsAfter } from '../../src/seconds.ts'
import { count, plural, time } from '../format.ts'
import { EventRow } from '../history-parts.tsx'
import { BytesView } from '../json-view.tsx'
import { Badge, Card, Table } from '../parts.tsx'
import { Lanes } from './lanes.tsx'
import { usePaging } from './paging.tsx'

const PAGE_SIZE = 500
const RECORDS_PAGE_SIZE = 20
/** More than a trace keeps of a key or a value, also in hexadecimal. */
const CHARACTERS_MAX = 10_000

export function Events(props: {
  trace: TraceView
  events: readonly TraceEvent[]
  span: TimeSpan
}): VNode {
  const { trace, events } = props
  const startedAt = trace.span.from
  const { items, pager, reveal } = usePaging(events, PAGE_SIZE)
  const [chosen, setChosen] = useState<TraceEvent>()
  const [open, setOpen] = useState<readonly TraceEvent[]>([])
  useEffect(() => {
    document.querySelector('.events .selected')?.scrollIntoView({ block: 'nearest' })
  }, [chosen])
  const choose = (event: TraceEvent): void => {
    reveal(event)
    setChosen(event)
    setOpen([...open, event])
  }
  return (
    <>
      <Lanes events={events} span={props.span} startedAt={startedAt} onChoose={choose} />
      <Card
        title={`Events: ${count(events.length)} of ${count(trace.events.length)}`}
        tools={!trace.records && <span class="muted">--trace-records adds keys and values</span>}
      >
        <div class="events">
          <Table columns={['Second', 'Client', 'Event', trace.records ? '#Records' : '']}>
            {items.map((event, at) => {
              const records = recordsOf(event, trace.records ?? [])
              const isOpen = open.includes(event)
              const second = secondsAfter(startedAt, event.timestamp)
              return (
                <Fragment key={at}>
                  <EventRow
                    event={event}
                    time={<span title={time(event.timestamp)}>{second}</span>}
                    isSelected={event === chosen}
                  >
                    {records.length > 0 && (
                      <button
                        type="button"
                        class="plain"
                        aria-expanded={isOpen}
                        onClick={() =>
                          setOpen(isOpen ? open.filter((it) => it !== event) : [...open, event])
                        }
                      >
                        {plural(records.length, 'record')}
                      </button>
                    )}
                  </EventRow>
                  {isOpen && records.length > 0 && <Records records={records} />}
                </Fragment>
              )
            })}
          </Table>
        </div>
        {pager}
      </Card>
    </>
  )
}

function recordsOf({ kind, records }: TraceEvent, all: readonly TraceRecord[]): TraceRecord[] {
  if (records === undefined || (kind !== 'written' && kind !== 'sent')) return []
  const [first = 0, last = first] = records.offsets
  return all.filter(
    ({ topicId, partition, offset }) =>
      offset >= first &&
      offset <= last &&
      partition === records.partition &&
      topicId === records.topicId,
  )
}

function Records({ records }: { records: readonly TraceRecord[] }): VNode {
  const { items, pager } = usePaging(records, RECORDS_PAGE_SIZE)
  return (
    <tr class="detail">
      <td colSpan={4}>
        <Table columns={['#Offset', 'Key', 'Value', '']}>
          {items.map(({ offset, key, value, transaction, isCut }) => (
            <tr key={offset}>
              <td class="number">{count(offset)}</td>
              {[key, value].map((bytes, at) => (
                <td key={at} class={`mono text ${bytes === null ? 'muted' : ''}`}>
                  <BytesView bytes={bytes} view="JSON" max={CHARACTERS_MAX} />
                </td>
              ))}
              <td>
                {transaction && <Badge tone="warn">transaction {transaction}</Badge>}
                {isCut && <Badge tone="muted">cut off</Badge>}
              </td>
            </tr>
          ))}
        </Table>
        {pager}
      </td>
    </tr>
  )
}
