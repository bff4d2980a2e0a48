// Entities: their kinds, and the owner, backlog and timers of each partition.

import type { EntityFiguresView, EntityKindSummary, EntityKindView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { withQuery } from '../api.ts'
import { count, time } from '../format.ts'
import { Heading, Loaded, Stats } from '../parts.tsx'
import { usePolled } from '../polling.ts'
import { Lookup } from './entity-lookup.tsx'
import { Failures } from './program-failures.tsx'
import { OWNERSHIP, OwnershipCells, Partitions, ProgramList } from './program-tables.tsx'
import { UnownedNotice } from './unowned-notice.tsx'

const FIGURES = ['#Entities', '#Backlog', '#Waiting', '#Timers', 'Next timer', '#Dead letters']

export function EntitiesPage({ name }: { name?: string }): VNode {
  return name === undefined ? <KindList /> : <Kind kind={name} />
}

function KindList(): VNode {
  return (
    <ProgramList<EntityKindSummary>
      title="Entities"
      noun="Kind"
      path="/v1/console/entity-kinds"
      hint="A kind appears when a program runs an entity() of actorlog/actors on this cluster."
      columns={[...OWNERSHIP, ...FIGURES]}
    >
      {(it) => (
        <>
          <OwnershipCells of={it} />
          <Figures of={it} />
        </>
      )}
    </ProgramList>
  )
}

function Figures({ of }: { of: EntityFiguresView }): VNode {
  return (
    <>
      <td class="number">{count(of.entities)}</td>
      <td class="number">{count(of.backlog)}</td>
      <td class="number">{count(of.waiting)}</td>
      <td class="number">{count(of.timers)}</td>
      <td>{typeof of.nextTimerAt === 'number' ? time(of.nextTimerAt) : '–'}</td>
      <td class="number">{count(of.deadLetters)}</td>
    </>
  )
}

function Kind({ kind }: { kind: string }): VNode {
  const [page, setPage] = useState(0)
  const view = usePolled<EntityKindView>(withQuery('/v1/console/entity-kind', { kind, page }), 2000)
  return (
    <>
      <Heading title={<bdi>{kind}</bdi>} />
      <Loaded of={view}>
        {({ summary, partitions }) => (
          <>
            <Stats
              items={[
                ['Entities', count(summary.entities)],
                ['Owners', count(summary.owners), summary.unowned === 0 ? undefined : 'warn'],
                ['Backlog', count(summary.backlog)],
                ['Timers', count(summary.timers)],
                ['Dead letters', count(summary.deadLetters)],
              ]}
            />
            <UnownedNotice name={kind} of={summary} />
            <Failures type="entity" kind={kind} />
            <Lookup kind={kind} />
            <Partitions of={partitions} columns={FIGURES} page={page} onPage={setPage}>
              {(it) => <Figures of={it} />}
            </Partitions>
          </>
        )}
      </Loaded>
    </>
  )
}
