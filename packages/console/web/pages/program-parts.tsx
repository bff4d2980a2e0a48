// The parts that the pages of entities and of processors share: owners, and a state with its timers.

import type { OwnershipView, OwnerView, StoredView } from '@actorlog/console'
import type { VNode } from 'preact'
import { exactDuration } from '../../src/printed-values.ts'
import { plural, time } from '../format.ts'
import { Badge, Empty, Table } from '../parts.tsx'

export function Owners({ of }: { of: OwnershipView }): VNode {
  return <Badge tone={of.unowned === 0 ? 'good' : 'warn'}>{ownersText(of)}</Badge>
}

function ownersText({ owners, unowned }: OwnershipView): string {
  if (owners === null) return 'Unknown'
  if (owners === 0) return 'Not running'
  const running = plural(owners, 'owner')
  return unowned === 0 ? running : `${running}, ${plural(unowned, 'partition')} without`
}

/** For the columns 'Host' and 'Owner'. */
export function OwnerCells({ owner }: { owner: OwnerView }): VNode {
  return (
    <>
      <td>{owner?.host ?? '–'}</td>
      <td class="text">
        {owner?.memberId ?? <Badge tone="warn">{owner === null ? 'Unknown' : 'None'}</Badge>}
      </td>
    </>
  )
}

/** `children` say why there may be no state. */
export function Stored({ of, children }: { of: StoredView; children: string }): VNode {
  const { state, timers, timerCount } = of
  return (
    <>
      {state === undefined ? (
        <Empty title="No state">{children}</Empty>
      ) : (
        <pre class="state">{state}</pre>
      )}
      {timerCount > 0 && (
        <Table columns={['Timer', 'Due', 'Every', 'Message']}>
          {timers.map((it) => (
            <tr key={it.name}>
              <td class="text">{it.name}</td>
              <td>{time(it.dueAt)}</td>
              <td class="text">{scheduleOf(it)}</td>
              <td class="text">{`${it.message}(${it.args})`}</td>
            </tr>
          ))}
        </Table>
      )}
    </>
  )
}

function scheduleOf({ schedule, intervalMs, skipMissed }: StoredView['timers'][number]): string {
  if (intervalMs === undefined) return schedule ?? '–'
  return `${exactDuration(intervalMs)}${skipMissed ? ', skips missed' : ''}`
}
