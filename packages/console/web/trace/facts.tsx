// The facts of a trace. Facts of other times are a click away, since an earlier test may have caused the failure.

import type { TraceFact, TraceView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import type { TimeSpan } from '../../src/history-filter.ts'
import { secondsAfter } from '../../src/seconds.ts'
import type { SpanFacts } from '../../src/trace-choices.ts'
import { count, plural } from '../format.ts'
import { Card, Table } from '../parts.tsx'
import { OutsideNote } from './outside-note.tsx'
import { usePaging } from './paging.tsx'

const PAGE_SIZE = 100

export function Facts(props: {
  trace: TraceView
  span: TimeSpan
  facts: SpanFacts
  selected: readonly TraceFact[]
  onSelect: (fact: TraceFact) => void
}): VNode {
  const { trace, span } = props
  const { own, earlier, later, others } = props.facts
  const chosen = [...own, ...earlier, ...later]
  const [showsOthers, setShowsOthers] = useState(own.length === 0)
  const { items, pager } = usePaging(showsOthers ? [...chosen, ...others] : chosen, PAGE_SIZE)
  const tools = (
    <>
      {items.length > 0 && <span class="muted">A click selects a fact's events.</span>}
      {chosen.length > 0 && others.length > 0 && (
        <button
          type="button"
          class="plain"
          aria-expanded={showsOthers}
          onClick={() => setShowsOthers(!showsOthers)}
        >
          {plural(others.length, 'fact')} of other times
        </button>
      )}
    </>
  )
  const title = own.length === 0 && items.length > 0 ? 'Facts, all of other times' : 'Facts'
  return (
    <Card
      title={own.length > 0 && chosen.length > 1 ? `${count(chosen.length)} facts` : title}
      tools={tools}
    >
      {items.length === 0 ? (
        <p>{trace.facts.length > 0 ? 'No fact matches.' : 'The brokers have no fact to report.'}</p>
      ) : (
        <div class="facts">
          <Table columns={['Last at', 'Fact', '']}>
            {items.map((fact, at) => {
              const isSelected = props.selected.includes(fact)
              return (
                <tr key={at} class={isSelected ? 'history selected' : 'history'}>
                  <td class="muted">{secondsAfter(trace.span.from, fact.timestamp)}</td>
                  <td class="message">
                    <button
                      type="button"
                      class="plain"
                      aria-pressed={isSelected}
                      onClick={() => props.onSelect(fact)}
                    >
                      {fact.message}
                    </button>
                  </td>
                  <td class="number">
                    <OutsideNote timed={fact} span={span} />
                  </td>
                </tr>
              )
            })}
          </Table>
        </div>
      )}
      {pager}
    </Card>
  )
}
