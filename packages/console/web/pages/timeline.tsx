// Timeline: faults, elections, ISR changes and rebalances over the latency, and their export as a scenario.

import type { EventView, TimelineView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { ActionDialog, Opener } from '../actions.tsx'
import { request } from '../api.ts'
import { Chart } from '../chart.tsx'
import { download, time } from '../format.ts'
import { Badge, Card, Command, Empty, Heading, Loaded, Pager, Table, type Tone } from '../parts.tsx'
import { usePolled } from '../polling.ts'

const PAGE_SIZE = 50
const BURST_MS = 300
/** Intervals without a produce request have no sample. */
const GAP_MS = 6_000
const FILE = 'scenario.yaml'
const types: Readonly<Record<string, { label: string; tone: Tone }>> = {
  fault: { label: 'Fault', tone: 'bad' },
  broker: { label: 'Broker', tone: 'muted' },
  election: { label: 'Election', tone: 'info' },
  isr: { label: 'ISR', tone: 'warn' },
  group: { label: 'Rebalance', tone: 'good' },
}

export function TimelinePage(): VNode {
  const timeline = usePolled<TimelineView>('/v1/console/timeline')
  const [hidden, setHidden] = useState<readonly string[]>([])
  const [page, setPage] = useState(0)
  const toggle = (type: string): void => {
    setHidden(hidden.includes(type) ? hidden.filter((it) => it !== type) : [...hidden, type])
    setPage(0)
  }
  const filters = Object.entries(types).map(([type, { label, tone }]) => (
    <button
      key={type}
      type="button"
      class={`badge ${tone}`}
      aria-pressed={!hidden.includes(type)}
      onClick={() => toggle(type)}
    >
      {label}
    </button>
  ))
  return (
    <>
      <Heading title="Timeline">
        <Opener
          label="Export as scenario"
          class="primary"
          dialog={(close) => <Export onClose={close} />}
        />
      </Heading>
      <Loaded of={timeline}>
        {({ events: all, latency, medianLatency }) => {
          const events = folded(all.filter(({ type }) => !hidden.includes(type)))
          const marks = events.map(({ type, timestamp }) => ({
            timestamp,
            color: types[type]?.tone ?? 'muted',
          }))
          return (
            <>
              <Card title="Produce latency in ms" tools={filters}>
                <Chart
                  label="p99"
                  samples={latency}
                  second={{ label: 'Median', samples: medianLatency }}
                  empty="No produce requests since the console was opened. The curve shows how long the brokers take to acknowledge them."
                  gapMs={GAP_MS}
                  marks={marks}
                  height={200}
                />
              </Card>
              <Card>
                {events.length === 0 ? (
                  <Empty title="No events yet">
                    Kill a broker on the map, and see here what follows.
                  </Empty>
                ) : (
                  <Table columns={['Time', 'Type', 'Event', 'Note']}>
                    {events
                      .toReversed()
                      .slice(page * PAGE_SIZE, (page + 1) * PAGE_SIZE)
                      .map((it) => (
                        <tr key={it.id}>
                          <td class="muted">{time(it.timestamp)}</td>
                          <td>
                            <Badge tone={types[it.type]?.tone ?? 'plain'}>
                              {types[it.type]?.label ?? it.type}
                            </Badge>
                          </td>
                          <td class="text">
                            {it.others.length === 0 ? (
                              it.text
                            ) : (
                              <details>
                                <summary>
                                  {it.text} and {it.others.length} more
                                </summary>
                                {it.others.join(', ')}
                              </details>
                            )}
                          </td>
                          <td class="text muted">{it.note}</td>
                        </tr>
                      ))}
                  </Table>
                )}
                <Pager
                  of={{ total: events.length, pageSize: PAGE_SIZE }}
                  page={page}
                  onPage={setPage}
                />
              </Card>
            </>
          )
        }}
      </Loaded>
    </>
  )
}

/** One failure changes many partitions at once: they get one row, so that its cause stays in view. */
function folded(events: readonly EventView[]): (EventView & { others: string[] })[] {
  const rows: (EventView & { others: string[] })[] = []
  const latest = new Map<string, (typeof rows)[number]>()
  for (const event of events) {
    const isOfPartition =
      event.type === 'isr' || (event.type === 'election' && event.text.includes('→'))
    const key = `${event.type} ${event.note}`
    const row = isOfPartition ? latest.get(key) : undefined
    if (row !== undefined && event.timestamp - row.timestamp < BURST_MS) {
      row.others.push(event.text)
      continue
    }
    const first = { ...event, others: [] }
    rows.push(first)
    if (isOfPartition) latest.set(key, first)
  }
  return rows
}

function Export({ onClose }: { onClose: () => void }): VNode {
  const path = '/v1/console/scenario'
  const scenario = usePolled<{ text: string }>(path, Infinity)
  const save = async (): Promise<string> => {
    download(FILE, (scenario.data ?? (await request<{ text: string }>('GET', path))).text)
    return `Exported ${FILE}.`
  }
  return (
    <ActionDialog
      title="Export as scenario"
      label="Download"
      onClose={onClose}
      command={`actorlog chaos run ${FILE} -- node app.js`}
      run={save}
    >
      <Loaded of={scenario}>{({ text }) => <pre class="file">{text}</pre>}</Loaded>
      <Command text={`actorlog sim ${FILE} --seeds 20`} />
    </ActionDialog>
  )
}
