// The tests of a trace. Choosing a test filters the page by its time.

import type { TraceTest, TraceView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { secondsAfter } from '../../src/seconds.ts'
import { count, duration } from '../format.ts'
import { Badge, Card, Search, Table, type Tone } from '../parts.tsx'
import { usePaging } from './paging.tsx'

const PAGE_SIZE = 100
const TONES: Readonly<Record<TraceTest['result'], Tone>> = {
  failed: 'bad',
  flaky: 'warn',
  passed: 'good',
  skipped: 'muted',
}

export function Tests(props: {
  trace: TraceView
  chosen: TraceTest | undefined
  onChoose: (test: TraceTest) => void
}): VNode {
  const { tests, span: run } = props.trace
  const [search, setSearch] = useState('')
  const found = tests.filter(({ name }) => name.toLowerCase().includes(search.toLowerCase()))
  const { items, pager } = usePaging(found, PAGE_SIZE)
  const failed = tests.filter(({ result }) => result === 'failed').length
  return (
    <Card
      title={`Tests: ${count(failed)} of ${count(tests.length)} failed`}
      tools={<Search label="Find a test" value={search} onValue={setSearch} />}
    >
      <div class="tests">
        <Table columns={['Result', 'Test', '#Duration', '#Within the seconds']}>
          {items.map((test, at) => (
            <tr key={at} class={test === props.chosen ? 'history selected' : 'history'}>
              <td>
                <Badge tone={TONES[test.result]}>{test.result}</Badge>
              </td>
              <td class="message">
                <button type="button" class="plain" onClick={() => props.onChoose(test)}>
                  {test.name}
                </button>
              </td>
              <td class="number">{test.durationMs !== undefined && duration(test.durationMs)}</td>
              <td class="number" title={test.caveat}>
                {test.result !== 'skipped' &&
                  `${secondsAfter(run.from, test.span.from)} to ${secondsAfter(run.from, test.span.to)}`}
              </td>
            </tr>
          ))}
        </Table>
      </div>
      {pager}
    </Card>
  )
}
