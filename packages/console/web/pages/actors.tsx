// Actors: the supervision tree of each thread, the state of one actor, and crashing it.

import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { Action } from '../actions.tsx'
import { useAddressed } from '../address.ts'
import { request, withQuery } from '../api.ts'
import { useCluster, useCommand } from '../cluster.ts'
import { count, plural } from '../format.ts'
import { Badge, Card, Empty, Heading, Loaded, Search, Table } from '../parts.tsx'
import { usePolled } from '../polling.ts'
import { ThreadCard } from '../thread-card.tsx'

interface Actor {
  readonly path: string
  readonly kind: string
  readonly thread: string
  readonly status: string
  readonly mailbox: number
  readonly mailboxCapacity: number
  readonly received: number
  readonly restarts: number
}

interface Listing {
  readonly threads: readonly {
    name: string
    broker: number
    status: string
    actors: number
    ringFill: number
  }[]
  readonly actors: readonly Actor[]
  readonly omitted: number
}

export function ActorsPage(): VNode {
  const { brokers } = useCluster()
  const [chosen, choose] = useState<number>()
  const [search, setSearch] = useAddressed('search')
  const [path, setPath] = useState<string>()
  const broker =
    chosen ?? brokers.find(({ state }) => state === 'running')?.id ?? brokers[0]?.id ?? 1
  const threads = usePolled<Listing>('/v1/actors?limit=0', 2000)
  const listing = usePolled<Omit<Listing, 'threads'>>(
    withQuery('/v1/console/actors', { broker, search }),
    2000,
  )
  return (
    <>
      <Heading title="Actors">
        <Search label="Search paths" value={search} onValue={setSearch} />
      </Heading>
      <div class="threads">
        {threads.data?.threads.map((it) => (
          <ThreadCard
            key={it.name}
            name={it.name}
            status={it.status}
            share={it.ringFill}
            isChosen={it.broker === broker}
            onChoose={() => choose(it.broker)}
          >
            {plural(it.actors, 'actor')} · ring {count(it.ringFill * 100)}% full
          </ThreadCard>
        ))}
      </div>
      <div class="split">
        <Card>
          <Loaded of={listing}>
            {({ actors, omitted }) =>
              actors.length === 0 ? (
                <Empty title="No actors">
                  {search ? 'No path matches.' : 'This broker is not running.'}
                </Empty>
              ) : (
                <>
                  <Table columns={['Actor', '#Mailbox', '#Received', '#Restarts']}>
                    {actors.map((it) => {
                      const names = search ? [it.path] : it.path.split('/')
                      return (
                        <tr key={it.path} class={it.path === path ? 'selected' : undefined}>
                          <td class="text" style={{ paddingLeft: `${names.length * 16}px` }}>
                            <button type="button" class="plain" onClick={() => setPath(it.path)}>
                              {names.at(-1)}
                            </button>{' '}
                            {it.thread.includes('.') && <Badge tone="muted">{it.thread}</Badge>}
                            {it.status !== 'running' && <Badge tone="warn">{it.status}</Badge>}
                          </td>
                          <td class="number">{count(it.mailbox)}</td>
                          <td class="number">{count(it.received)}</td>
                          <td class="number">{count(it.restarts)}</td>
                        </tr>
                      )
                    })}
                  </Table>
                  {omitted > 0 && <p>{count(omitted)} more: search to find them.</p>}
                </>
              )
            }
          </Loaded>
        </Card>
        <div class="sticky">
          {path === undefined ? (
            <Card title="State">
              <p>
                Select an actor to see its state, or to crash it and watch its supervisor respond.
              </p>
            </Card>
          ) : (
            <Detail key={path} path={path} />
          )}
        </div>
      </div>
    </>
  )
}

function Detail({ path }: { path: string }): VNode {
  const actor = usePolled<Actor & { onFailure: string; state: unknown }>(
    withQuery('/v1/actors/inspect', { pattern: path }),
    2000,
  )
  const crash = async (): Promise<string> => {
    const body = { pattern: path }
    const { outcome } = await request<{ outcome: string }>('POST', '/v1/actors/crash', body)
    return `Crashed ${path}. Outcome: ${outcome}.`
  }
  return (
    <Card title={<bdi>{path}</bdi>}>
      <Action label="Crash" isDangerous command={useCommand()('actor crash', [path])} run={crash} />
      <Loaded of={actor}>
        {(it) => (
          <>
            <p>
              {it.kind} · {it.status} · mailbox {count(it.mailbox)} of {count(it.mailboxCapacity)} ·
              on failure: {it.onFailure}
            </p>
            {it.state !== null && <pre class="state">{JSON.stringify(it.state, null, 2)}</pre>}
          </>
        )}
      </Loaded>
    </Card>
  )
}
