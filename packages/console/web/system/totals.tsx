// The tables of a system's definitions, pools and broadcasts, and of its entities, processors and workflows.

import type { SystemView } from '@actorlog/stateful-system'
import type { VNode } from 'preact'
import { count, duration } from '../format.ts'
import { Badge, Card, Table } from '../parts.tsx'

export function Definitions({ view }: { view: SystemView }): VNode | null {
  const rows = [
    ...view.definitions,
    ...view.pools.map((pool) => ({ ...pool, name: `${pool.name}/${pool.id} (pool)` })),
  ]
  if (rows.length === 0) return null
  return (
    <Card title="Definitions and pools">
      <Table
        columns={['Name', '#Actors', '#Waiting', '#Handled', '#Time', '#Failures', '#Restarts']}
      >
        {rows.map((it) => (
          <tr key={it.name}>
            <td class="text">
              <bdi>{it.name}</bdi>
            </td>
            <td class="number">{count(it.actors)}</td>
            <td class="number">{count(it.waiting)}</td>
            <td class="number">{count(it.handled)}</td>
            <td class="number">{duration(it.handlerMs)}</td>
            <td class="number">{count(it.failures)}</td>
            <td class="number">{count(it.restarts)}</td>
          </tr>
        ))}
      </Table>
    </Card>
  )
}

export function Broadcasts({ view }: { view: SystemView }): VNode | null {
  if (view.broadcasts.length === 0) return null
  return (
    <Card title="Broadcasts">
      <Table columns={['Name', '#Subscriptions', '#Published']}>
        {view.broadcasts.map((it) => (
          <tr key={it.name}>
            <td class="text">
              <bdi>{it.name}</bdi>
            </td>
            <td class="number">{count(it.subscriptions)}</td>
            <td class="number">{count(it.published)}</td>
          </tr>
        ))}
      </Table>
    </Card>
  )
}

export function Programs({ view }: { view: SystemView }): VNode | null {
  if (view.programs.length === 0) return null
  return (
    <Card title="Entities, processors and workflows">
      <Table columns={['Name', 'Kind', '#Partitions', '#Lag', '#Blocked keys', 'Status']}>
        {view.programs.map((it) => (
          <tr key={`${it.kind} ${it.name}`}>
            <td class="text">
              <bdi>{it.name}</bdi>
            </td>
            <td>{it.kind}</td>
            <td class="number">{count(it.partitions.length)}</td>
            <td class="number">{count(it.lag)}</td>
            <td class="number">{count(it.blockedKeys.count)}</td>
            <td class="text">
              <Badge tone={it.isReady ? 'good' : 'bad'}>{it.isReady ? 'ready' : 'not ready'}</Badge>{' '}
              {it.reason}
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  )
}
