// The events as a picture, with one lane for each client.

import type { TraceEvent } from '@actorlog/console'
import type { VNode } from 'preact'
import type { TimeSpan } from '../../src/history-filter.ts'
import { secondsAfter } from '../../src/seconds.ts'
import { TONES } from '../history-parts.tsx'
import { Badge, Card, type Tone } from '../parts.tsx'
import { usePaging } from './paging.tsx'

const PAGE_SIZE = 20
/** Marks of one color that begin and end in the same columns are drawn once. */
const COLUMNS = 500
const TICKS = [0, 0.25, 0.5, 0.75, 1]
const LEGEND: readonly (readonly [Tone, string])[] = [
  ['info', 'wrote'],
  ['good', 'was sent'],
  ['muted', 'other'],
  ['warn', 'warning'],
  ['bad', 'error'],
]
const MARK_TONES: Readonly<Record<string, Tone>> = { written: 'info', sent: 'good', ...TONES }

interface Mark {
  readonly event: TraceEvent
  readonly tone: Tone
  readonly first: number
  readonly last: number
}

export function Lanes(props: {
  events: readonly TraceEvent[]
  span: TimeSpan
  startedAt: number
  onChoose: (event: TraceEvent) => void
}): VNode {
  const { span, startedAt } = props
  const { items, pager } = usePaging([...lanesOf(props.events, span)], PAGE_SIZE)
  const percent = (columns: number): string => `${(100 * columns) / COLUMNS}%`
  return (
    <Card
      title="Clients"
      tools={LEGEND.map(([tone, label]) => (
        <Badge key={tone} tone={tone}>
          {label}
        </Badge>
      ))}
    >
      <table class="lanes">
        <thead>
          <tr>
            <th>Seconds</th>
            <th>
              <div class="ticks">
                {TICKS.map((share) => (
                  <span key={share}>
                    {secondsAfter(startedAt, span.from + share * (span.to - span.from))}
                  </span>
                ))}
              </div>
            </th>
          </tr>
        </thead>
        <tbody>
          {items.map(([subject, marks]) => (
            <tr key={subject} class="history">
              <td class="subject" title={subject}>
                {subject}
              </td>
              <td class="time-line">
                <div>
                  {[...marks].map(([key, { event, tone, first, last }]) => (
                    <button
                      key={key}
                      type="button"
                      class={tone}
                      // The table below has the same events for a keyboard.
                      tabIndex={-1}
                      title={`${secondsAfter(startedAt, event.timestamp)} ${event.message}`}
                      style={{ left: percent(first), width: percent(last - first) }}
                      onClick={() => props.onChoose(event)}
                    />
                  ))}
                </div>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {pager}
    </Card>
  )
}

/** The marks of each client, in the order in which the clients appear. */
function lanesOf(events: readonly TraceEvent[], span: TimeSpan): Map<string, Map<string, Mark>> {
  const columnOf = (timestamp: number): number => {
    const share = (timestamp - span.from) / Math.max(1, span.to - span.from)
    return Math.round(COLUMNS * Math.min(1, Math.max(0, share)))
  }
  const lanes = new Map<string, Map<string, Mark>>()
  for (const event of events) {
    const marks = lanes.get(event.subject) ?? new Map<string, Mark>()
    lanes.set(event.subject, marks)
    const tone = MARK_TONES[event.kind] ?? 'muted'
    const [first, last] = [columnOf(event.timestamp), columnOf(event.lastTimestamp)]
    const key = `${tone} ${first} ${last}`
    if (!marks.has(key)) marks.set(key, { event, tone, first, last })
  }
  return lanes
}
