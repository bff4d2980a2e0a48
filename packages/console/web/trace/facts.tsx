// The facts of a trace. Facts of other times stay in view, since an earlier test may have caused the failure.

import type { TraceView } from '@actorlog/console'
import type { VNode } from 'preact'
import {
  type HistoryFilter,
  isWithin,
  namesMatch,
  type TimeSpan,
} from '../../src/history-filter.ts'
import { secondsAfter } from '../../src/seconds.ts'
import { Card, Table } from '../parts.tsx'
import { usePaging } from './paging.tsx'

const PAGE_SIZE = 10

export function Facts(props: { trace: TraceView; span: TimeSpan; filter: HistoryFilter }): VNode {
  const { trace, span, filter } = props
  const matching = trace.facts.filter((it) => namesMatch(it, filter))
  const inSpanFirst = matching.toSorted(
    (a, b) => Number(isWithin(b, span)) - Number(isWithin(a, span)),
  )
  const { items, pager } = usePaging(inSpanFirst, PAGE_SIZE)
  return (
    <Card title="Facts">
      {items.length === 0 ? (
        <p>{trace.facts.length > 0 ? 'No fact matches.' : 'The brokers have no fact to report.'}</p>
      ) : (
        <Table columns={['Last at', 'Fact', '']}>
          {items.map((fact, at) => (
            <tr key={at} class={isWithin(fact, span) ? 'history' : 'history muted'}>
              <td class="muted">{secondsAfter(trace.span.from, fact.timestamp)}</td>
              <td class="message">{fact.message}</td>
              <td>{!isWithin(fact, span) && (fact.timestamp < span.from ? 'earlier' : 'later')}</td>
            </tr>
          ))}
        </Table>
      )}
      {pager}
    </Card>
  )
}
