// The facts and events of one time and one filter. It opens with the events of its first facts selected.

import type { TraceEvent, TraceFact, TraceView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { type HistoryFilter, isWithin, type TimeSpan } from '../../src/history-filter.ts'
import { factsOfSpan, isOfFact, partsMatch } from '../../src/trace-choices.ts'
import { Card, Empty } from '../parts.tsx'
import { Events } from './events.tsx'
import { Facts } from './facts.tsx'
import { Lanes } from './lanes.tsx'

/** More facts would select more events than the window has room for. */
const OPENING_FACTS_MAX = 5

/** Each click makes a new object, so that a second click on the same thing shows it again. */
interface Selection {
  readonly facts: readonly TraceFact[]
  /** The event of a mark in the lanes. */
  readonly marked?: TraceEvent
}

export function Findings(props: {
  trace: TraceView
  span: TimeSpan
  filter: HistoryFilter
}): VNode {
  const { trace, span, filter } = props
  const [named, facts] = useMemo(() => {
    const events = trace.events.filter((it) => partsMatch(it, filter))
    const matching = trace.facts.filter((it) => partsMatch(it, filter))
    return [events, factsOfSpan(matching, events, span)] as const
  }, [])
  const opening = facts.own.length > 0 ? facts.own : [...facts.earlier, ...facts.later]
  const [selection, select] = useState<Selection>({ facts: opening.slice(0, OPENING_FACTS_MAX) })
  const shown = useMemo(() => {
    const ofFacts = selection.facts.map((fact) => named.filter((it) => isOfFact(it, fact)))
    const selected = new Set(selection.marked ? [selection.marked] : ofFacts.flat())
    // The cause may lie in a set-up or in an earlier test, so a fact's events appear also from outside the time.
    const kept = new Set(ofFacts.flat())
    const events = named.filter((it) => kept.has(it) || isWithin(it, span))
    const focus = selection.marked ?? ofFacts[0]?.at(-1)
    return { events, selected, focus, isMarked: selection.marked !== undefined }
  }, [selection])
  return (
    <>
      <Facts
        {...{ trace, span, facts }}
        selected={selection.marked ? [] : selection.facts}
        onSelect={(fact) => select({ facts: [fact] })}
      />
      {shown.events.length > 0 ? (
        <>
          <Events trace={trace} span={span} shown={shown} hasFacts={selection.facts.length > 0} />
          <Lanes
            events={shown.events}
            selected={shown.selected}
            span={span}
            startedAt={trace.span.from}
            onChoose={(marked) => select({ ...selection, marked })}
          />
        </>
      ) : (
        <Card title="Events">
          {trace.events.length > 0 ? (
            <Empty title="No event matches">
              A filter matches any part of a name. A time must be a number.
            </Empty>
          ) : (
            <Empty title="No events">The brokers did nothing for a client.</Empty>
          )}
        </Card>
      )}
    </>
  )
}
