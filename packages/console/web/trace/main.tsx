// The page of a trace. It reads the JSON in its own file, and makes no request.

import type { TraceTest, TraceView } from '@actorlog/console'
import { render, type VNode } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { isWithin, namesMatch, suggestedNames, type TimeSpan } from '../../src/history-filter.ts'
import { count, duration } from '../format.ts'
import { useHistoryFilters } from '../history-parts.tsx'
import { Badge, Card, Empty, Field, Heading, Stats } from '../parts.tsx'
import '../style.css'
import { secondsAfter } from '../../src/seconds.ts'
import { Events } from './events.tsx'
import { Facts } from './facts.tsx'
import { Tests } from './tests.tsx'
import './trace.css'

/** The fields of the time filter as they are typed, or the test that has filled them. */
interface TimeChoice {
  readonly test?: TraceTest | undefined
  readonly from: string
  readonly to: string
}

function TracePage({ trace }: { trace: TraceView }): VNode {
  const { counts, span: run } = trace
  const choiceOf = (test: TraceTest | undefined): TimeChoice => ({
    test,
    from: test ? secondsAfter(run.from, test.span.from) : '',
    to: test ? secondsAfter(run.from, test.span.to) : '',
  })
  const [choice, setChoice] = useState(choiceOf(trace.tests.find((it) => it.result === 'failed')))
  const { given, fields } = useHistoryFilters()
  const span = choice.test?.span ?? typedSpan(choice, run)
  const filterKey = JSON.stringify([given, span])
  const [events, suggestions] = useMemo(() => {
    const inTime = trace.events.filter((it) => isWithin(it, span))
    return [inTime.filter((it) => namesMatch(it, given)), suggestedNames(inTime)] as const
  }, [filterKey])
  const timeField = (label: string, end: 'from' | 'to'): VNode => (
    <Field
      label={label}
      placeholder={secondsAfter(run.from, run[end])}
      value={choice[end]}
      onValue={(text) => setChoice({ ...choice, test: undefined, [end]: text })}
    />
  )
  return (
    <main>
      <Heading title="Trace of a failed run">
        <span class="muted">
          began at {new Date(run.from).toLocaleString('sv')} · actorlog {trace.version}
        </span>
        <Badge tone="bad">exit {trace.exitCode}</Badge>
      </Heading>
      <Stats
        items={[
          ['Duration', duration(run.to - run.from)],
          ['Clients', count(counts.clients)],
          ['Topics', count(counts.topics)],
          ['Records', count(counts.records)],
          ['Groups', count(counts.groups)],
        ]}
      />
      {trace.notes.map((note) => (
        <p key={note} class="notice warn">
          {note}
        </p>
      ))}
      {trace.tests.length > 0 && (
        <Tests trace={trace} chosen={choice.test} onChoose={(it) => setChoice(choiceOf(it))} />
      )}
      <Card>
        <form class="action" onSubmit={(event) => event.preventDefault()}>
          <div class="row wrap">
            {fields(suggestions)}
            {timeField('From second', 'from')}
            {timeField('To second', 'to')}
            <button type="button" onClick={() => setChoice(choiceOf(undefined))}>
              Whole run
            </button>
          </div>
          {choice.test && (
            <p role="status" class="text">
              This is the time of “<bdi>{choice.test.name}</bdi>”.
              {choice.test.caveat && ` It may include other tests: ${choice.test.caveat}.`}
            </p>
          )}
        </form>
      </Card>
      <Facts key={`facts ${filterKey}`} filter={given} trace={trace} span={span} />
      {events.length > 0 ? (
        <Events key={filterKey} trace={trace} events={events} span={span} />
      ) : (
        <Card title="Events">
          {trace.events.length > 0 ? (
            <Empty title="No event matches">
              A filter needs the whole name, and a time a number.
            </Empty>
          ) : (
            <Empty title="No events">The brokers did nothing for a client.</Empty>
          )}
        </Card>
      )}
    </main>
  )
}

/** An end that is no number matches no event. */
function typedSpan(choice: TimeChoice, run: TimeSpan): TimeSpan {
  const timeOf = (end: 'from' | 'to'): number =>
    choice[end].trim() === '' ? run[end] : run.from + 1_000 * Number(choice[end].replace(',', '.'))
  return { from: timeOf('from'), to: timeOf('to') }
}

// The console's own choice is in `localStorage`, which a sandboxed artifact of a CI service may not touch.
if (matchMedia('(prefers-color-scheme: dark)').matches)
  document.documentElement.dataset.theme = 'dark'
const trace: TraceView = JSON.parse(document.getElementById('trace')?.textContent ?? '')
document.getElementById('no-script')?.remove()
render(<TracePage trace={trace} />, document.body.appendChild(document.createElement('div')))
