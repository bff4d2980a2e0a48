// Processors: their lag and blocked keys, the owner of each partition, and the state of a key.

import type {
  ProcessorFiguresView,
  ProcessorKeyView,
  ProcessorSummary,
  ProcessorView,
} from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { useAddressed } from '../address.ts'
import { request, withQuery } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { count, keyWord, plural, time } from '../format.ts'
import { Badge, Card, Command, Heading, Loaded, Stats } from '../parts.tsx'
import { useLoaded, usePolled } from '../polling.ts'
import { Failures } from './program-failures.tsx'
import { LookupForm, Stored } from './program-parts.tsx'
import { OWNERSHIP, OwnershipCells, Partitions, ProgramList } from './program-tables.tsx'
import { UnownedNotice } from './unowned-notice.tsx'

const KEY_POLL_MS = 3000
const FIGURES = ['#Lag', '#Blocked keys', '#Waiting', 'Next timer']

export function ProcessorsPage({ name }: { name?: string }): VNode {
  return name === undefined ? <ProcessorList /> : <Processor name={name} />
}

function ProcessorList(): VNode {
  return (
    <ProgramList<ProcessorSummary>
      title="Processors"
      noun="Processor"
      path="/v1/console/processors"
      hint="One appears when a program runs a processor() of actorlog/actors on this cluster."
      columns={[...OWNERSHIP, ...FIGURES, '#Dead letters']}
    >
      {(it) => (
        <>
          <OwnershipCells of={it} />
          <Figures of={it} />
          <td class="number">{count(it.deadLetters)}</td>
        </>
      )}
    </ProgramList>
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
            <Partitions of={partitions} columns={FIGURES} page={page} onPage={setPage}>
              {(it) => <Figures of={it} />}
            </Partitions>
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
  const read = (): void => {
    setShown(keyWord(typed))
    setReads(reads + 1)
  }
  return (
    <Card title="Find a key">
      <LookupForm
        label="Key"
        placeholder="text, or 0x and hex"
        value={typed}
        onValue={setTyped}
        required={false}
        verb="Read"
        onSubmit={read}
      />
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

/** A read scans the changelog. Once the key's partition is known, only that is read again. */
function Key({ name, label }: { name: string; label: string }): VNode {
  const read = ({ partition }: Partial<ProcessorKeyView> = {}): Promise<ProcessorKeyView> =>
    request(
      'GET',
      withQuery('/v1/console/processor-key', {
        name,
        key: label,
        ...(partition !== undefined && { partition }),
      }),
    )
  return (
    <Loaded of={useLoaded<ProcessorKeyView>(label, read, KEY_POLL_MS)}>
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
