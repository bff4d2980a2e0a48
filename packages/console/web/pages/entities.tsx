// Entities: their kinds, and the owner, backlog and timers of each partition.

import type { EntityFiguresView, EntityKindSummary, EntityKindView, Page } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { withQuery } from '../api.ts'
import { count, link, time } from '../format.ts'
import { Card, Empty, Heading, Loaded, Pager, Stats, Table } from '../parts.tsx'
import { usePolled } from '../polling.ts'
import { Lookup } from './entity-lookup.tsx'
import { Failures } from './program-failures.tsx'
import { OwnerCells, Owners } from './program-parts.tsx'
import { UnownedNotice } from './unowned-notice.tsx'

const FIGURES = ['#Entities', '#Backlog', '#Waiting', '#Timers', 'Next timer', '#Dead letters']

export function EntitiesPage({ name }: { name?: string }): VNode {
  return name === undefined ? <KindList /> : <Kind kind={name} />
}

function KindList(): VNode {
  const [page, setPage] = useState(0)
  const kinds = usePolled<Page<EntityKindSummary>>(
    withQuery('/v1/console/entity-kinds', { page }),
    3000,
  )
  return (
    <>
      <Heading title="Entities" />
      <Card>
        <Loaded of={kinds}>
          {(shown) =>
            shown.total === 0 ? (
              <Empty title="No entities yet">
                A kind appears when a program runs an entity() of actorlog/actors on this cluster.
              </Empty>
            ) : (
              <>
                <Table columns={['Kind', 'Owners', '#Partitions', ...FIGURES]}>
                  {shown.items.map((it) => (
                    <tr key={it.name}>
                      <td class="text">
                        <a href={link('entities', it.name)}>{it.name}</a>
                      </td>
                      <td>
                        <Owners of={it} />
                      </td>
                      <td class="number">{count(it.partitions)}</td>
                      <Figures of={it} />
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
