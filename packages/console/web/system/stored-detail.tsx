// One entity, key of a processor or run of a workflow: its committed state and timers.

import type { StoredView } from '@actorlog/console'
import type { VNode } from 'preact'
import { withQuery } from '../api.ts'
import { Stored } from '../pages/program-parts.tsx'
import { Card, Loaded } from '../parts.tsx'
import { usePolled } from '../polling.ts'
import { actorName, type ProgramKey } from './words.ts'

const POLL_MS = 3000

export function StoredDetail({ of }: { of: ProgramKey }): VNode {
  const stored = usePolled<StoredView>(withQuery('/v1/system/stored', { ...of }), POLL_MS)
  return (
    <Card title={<bdi>{actorName(of)}</bdi>}>
      <Loaded of={stored}>
        {(it) => <Stored of={it}>No change of it is committed yet, or it was deleted.</Stored>}
      </Loaded>
    </Card>
  )
}
