// One actor: its counts, its recent failures, and on request its state.

import type { ActorDetails } from '@actorlog/runtime/actors'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { withQuery } from '../api.ts'
import { count, time } from '../format.ts'
import { Card, Check, Loaded } from '../parts.tsx'
import { usePolled } from '../polling.ts'
import { actorName, threadName } from './words.ts'

export function ActorDetail(props: { actorKey: string; onChoose: (key: string) => void }): VNode {
  const [state, setState] = useState(false)
  const actor = usePolled<ActorDetails>(
    withQuery('/v1/system/actor', { key: props.actorKey, state }),
    2000,
  )
  return (
    <Card
      title={<bdi>{actor.data === undefined ? 'Actor' : actorName(actor.data)}</bdi>}
      tools={<Check label="Show state" value={state} onValue={setState} />}
    >
      <Loaded of={actor}>
        {({ parent, recentFailures, ...it }) => (
          <>
            <p>
              {it.status} on {threadName(it.worker)} · {count(it.waiting)} waiting, of which{' '}
              {count(it.waitingAtSenders)} at senders · {count(it.stashed)} stashed
              {parent && (
                <>
                  {' · child of '}
                  <button type="button" class="plain" onClick={() => props.onChoose(parent.key)}>
                    <bdi>{actorName(parent)}</bdi>
                  </button>
                </>
              )}
            </p>
            {state && <pre class="state">{it.state ?? 'It has no state now.'}</pre>}
            {recentFailures.length === 0 && <p class="muted">No recent failures.</p>}
            {recentFailures.map(({ at, message, error }, index) => (
              <div key={`${at} ${index}`}>
                <p>
                  '{message}' failed at {time(at)}
                </p>
                <pre class="state">{error}</pre>
              </div>
            ))}
          </>
        )}
      </Loaded>
    </Card>
  )
}
