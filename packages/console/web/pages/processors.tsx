// Processors: their lag and blocked keys, the owner of each partition, and the state of a key.

import type {
  Page,
  ProcessorFiguresView,
  ProcessorKeyView,
  ProcessorSummary,
  ProcessorView,
} from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useAddressed } from '../address.ts'
import { withQuery } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { count, link, plural, time } from '../format.ts'
import {
  Badge,
  Card,
  Command,
  Empty,
  Field,
  Heading,
  Loaded,
  Pager,
  Stats,
  Table,
} from '../parts.tsx'
import { usePolled } from '../polling.ts'
import { Failures } from './program-failures.tsx'
import { OwnerCells, Owners, Stored } from './program-parts.tsx'
import { UnownedNotice } from './unowned-notice.tsx'

const FIGURES = ['#Lag', '#Blocked keys', '#Waiting', 'Next timer']

export function ProcessorsPage({ name }: { name?: string }): VNode {
  return name === undefined ? <ProcessorList /> : <Processor name={name} />
}

function ProcessorList(): VNode {
  const [page, setPage] = useState(0)
  const all = usePolled<Page<ProcessorSummary>>(withQuery('/v1/console/processors', { page }), 3000)
  return (
    <>
      <Heading title="Processors" />
      <Card>
        <Loaded of={all}>
          {(shown) =>
            shown.total === 0 ? (
              <Empty title="No processors yet">
                One appears when a program runs a processor() of actorlog/actors on this cluster.
              </Empty>
            ) : (
              <>
                <Table
                  columns={['Processor', 'Owners', '#Partitions', ...FIGURES, '#Dead letters']}
                >
                  {shown.items.map((it) => (
                    <tr key={it.name}>
                      <td class="text">
                        <a href={link('processors', it.name)}>{it.name}</a>
                      </td>
                      <td>
                        <Owners of={it} />
                      </td>
                      <td class="number">{count(it.partitions)}</td>
                      <Figures of={it} />
                      <td class="number">{count(it.deadLetters)}</td>
                    </tr>
                  ))}
                </Table>
                <Pager of={shown} page={page} onPage={setPage} />
              </>
            )
          }
        </Loaded>
      </Card>
    </>
  )
}

function Figures({ of }: { of: ProcessorFiguresView }): VNode {
  const blocked = count(of.blockedKeys)
  return (
    <>
      <td class="number">{count(of.lag)}</td>
      <td class="number">{of.blockedKeys ? <Badge tone="bad">{blocked}</Badge> : blocked}</td>
      <td class="number">{count(of.waiting)}</td>
      <td>{typeof of.nextTimerAt === 'number' ? time(of.nextTimerAt) : '–'}</td>
    </>
  )
}

function Processor({ name }: { name: string }): VNode {
  const [page, setPage] = useState(0)
  const view = usePolled<ProcessorView>(withQuery('/v1/console/processor', { name, page }), 2000)
  return (
    <>
      <Heading title={<bdi>{name}</bdi>} />
      <Loaded of={view}>
        {({ summary, partitions }) => (
          <>
            <Stats
              items={[
                ['Owners', count(summary.owners), summary.unowned === 0 ? undefined : 'warn'],
                ['Lag', count(summary.lag)],
                [
                  'Blocked keys',
                  count(summary.blockedKeys),
                  summary.blockedKeys ? 'bad' : undefined,
                ],
                ['Waiting records', count(summary.waiting)],
                ['Dead letters', count(summary.deadLetters)],
              ]}
            />
            <UnownedNotice name={name} of={summary} />
            <Failures type="processor" kind={name} />
            <KeyLookup name={name} />
            <Card title="Partitions">
              <Table columns={['#Partition', ...FIGURES, 'Host', 'Owner']}>
                {partitions.items.map((it) => (
                  <tr key={it.partition}>
                    <td class="number">{it.partition}</td>
                    <Figures of={it} />
                    <OwnerCells owner={it.owner} />
                  </tr>
                ))}
              </Table>
              <Pager of={partitions} page={page} onPage={setPage} />
            </Card>
          </>
        )}
      </Loaded>
    </>
  )
}

function KeyLookup({ name }: { name: string }): VNode {
  const [shown, setShown] = useAddressed('key')
  const [typed, setTyped] = useState(shown)
  const [reads, setReads] = useState(0)
  const command = useCommand()
  const submit = (event: Event): void => {
    event.preventDefault()
    setShown(typed)
    setReads(reads + 1)
  }
  return (
    <Card title="Find a key">
      <form class="action" onSubmit={submit}>
        <div class="row">
          <Field
            label="Key"
            value={typed}
            onValue={setTyped}
            placeholder="text, or 0x and hex"
            required
          />
          <button type="submit">Read</button>
        </div>
      </form>
      {shown !== '' && (
        <>
          <div class="action">
            <Command text={command('processor get', [name, shown])} />
          </div>
          <Key key={reads} name={name} label={shown} />
        </>
      )}
    </Card>
  )
}

/** It is read only on request, since that scans the whole changelog. */
function Key({ name, label }: { name: string; label: string }): VNode {
  const path = withQuery('/v1/console/processor-key', { name, key: label })
  return (
    <Loaded of={usePolled<ProcessorKeyView>(path, Infinity)}>
      {(found) => (
        <>
          <Stored of={found}>No record has changed it yet, or its state has ended.</Stored>
          <div class="footer">
            <span>
              {found.partition !== undefined && `Partition ${found.partition} · `}
              {plural(found.timerCount, 'timer')} · Read at {time(found.readAt)}{' '}
              {found.blocked !== undefined && <Badge tone="bad">Blocked</Badge>}
            </span>
          </div>
        </>
      )}
    </Loaded>
  )
}
