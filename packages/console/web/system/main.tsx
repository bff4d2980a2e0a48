// The page of `System.start({ console: true })`: a program's own actors, live.

import type { SystemCharts } from '@actorlog/console'
import type { ActorView, ThreadView } from '@actorlog/runtime/actors'
import type { SystemView } from '@actorlog/stateful-system'
import { render, type VNode } from 'preact'
import { useState } from 'preact/hooks'
import { addressed, useAddressed } from '../address.ts'
import { request, takeToken, withQuery } from '../api.ts'
import { Chart } from '../chart.tsx'
import { count, plural, size } from '../format.ts'
import { Frame } from '../frame.tsx'
import { Badge, Card, Empty, Loaded } from '../parts.tsx'
import { useLoaded, usePolled, useVisit } from '../polling.ts'
import { followTheme } from '../theme.ts'
import { ThreadCard } from '../thread-card.tsx'
import '../style.css'
import { ActorDetail } from './actor-detail.tsx'
import { ActorList } from './actor-list.tsx'
import { Problems } from './problems.tsx'
import { StoredDetail } from './stored-detail.tsx'
import { Broadcasts, Definitions, Programs } from './totals.tsx'
import { actorName, type ProgramKey, threadName } from './words.ts'

function App(): VNode {
  const visit = useVisit()
  const view = usePolled<SystemView>('/v1/system?top=5')
  const links = (
    <a href="#/" aria-current="page">
      Actors
    </a>
  )
  return (
    <Frame of={view} subject="program" links={links} health={readiness}>
      {view.error?.status === 401 ? (
        <Empty title="This page needs the system's token">
          Open the whole address of system.consoleUrl.
        </Empty>
      ) : (
        <Loaded of={view}>{(it) => <SystemPage key={visit} view={it} />}</Loaded>
      )}
    </Frame>
  )
}

function readiness({ isReady }: SystemView): VNode {
  return <Badge tone={isReady ? 'good' : 'bad'}>{isReady ? 'Ready' : 'Not ready'}</Badge>
}

function threadFacts({ pool, status, actors, load, heapBytes }: ThreadView): string {
  const owner = pool === undefined ? '' : `Pool ${actorName(pool)} · `
  if (status === 'stopped') return `${owner}starts with the next job`
  const heap = size({ sizeBytes: heapBytes })
  return `${owner}${plural(actors ?? null, 'actor')} · load ${count(load && load * 100)}% · heap ${heap}`
}

function SystemPage({ view }: { view: SystemView }): VNode {
  const [worker, setWorker] = useState<number>()
  const [key, setKey] = useChosenActor()
  const stored = chosenKey()
  return (
    <>
      <Problems view={view} />
      <div class="threads">
        {view.threads.map((it) => (
          <ThreadCard
            key={it.worker}
            name={threadName(it.worker)}
            status={it.status}
            share={it.load ?? 0}
            isChosen={it.worker === worker}
            onChoose={() => setWorker(it.worker === worker ? undefined : it.worker)}
          >
            {threadFacts(it)}
          </ThreadCard>
        ))}
      </div>
      <div class="split">
        <div>
          <ActorList worker={worker} chosen={key} onChoose={setKey} />
          <Programs view={view} />
          <Definitions view={view} />
          <Broadcasts view={view} />
        </div>
        <div class="sticky">
          {key !== undefined && <ActorDetail key={key} actorKey={key} onChoose={setKey} />}
          {key === undefined && stored && <StoredDetail of={stored} />}
          <Charts />
        </div>
      </div>
    </>
  )
}

/** The address has the actor's key. A link from a handler has only its name and id, which are looked up. */
function useChosenActor(): [string | undefined, (key: string) => void] {
  const [key, setKey] = useAddressed('actor')
  const [search] = useAddressed('named')
  const lookUp = async (): Promise<ActorView | undefined> => {
    if (search === '') return undefined
    const path = withQuery('/v1/system/actors', { search, by: 'handlerMs', top: 1 })
    return (await request<{ actors: readonly ActorView[] }>('GET', path)).actors[0]
  }
  const named = useLoaded<ActorView | undefined>(search, lookUp, Infinity)
  return [key || named.data?.key, setKey]
}

function chosenKey(): ProgramKey | undefined {
  const [kind, name, id] = ['kind', 'name', 'key'].map(addressed)
  return kind && name && id !== undefined ? { kind, name, id } : undefined
}

function Charts(): VNode {
  const charts = usePolled<SystemCharts>('/v1/system/charts', 2000)
  return (
    <Card title="The last minutes">
      <Loaded of={charts}>
        {({ handled, waiting, load }) => (
          <>
            <Chart label="Messages per second" samples={handled} height={110} />
            <Chart label="Waiting messages" samples={waiting} height={110} />
            <Chart label="Load of the busiest thread, %" samples={load} height={110} />
          </>
        )}
      </Loaded>
    </Card>
  )
}

takeToken()
followTheme()
render(<App />, document.body.appendChild(document.createElement('div')))
