// The page of `System.start({ console: true })`: a program's own actors, live.

import type { SystemCharts } from '@actorlog/console'
import type { SystemView } from '@actorlog/stateful-system'
import { render, type VNode } from 'preact'
import { useState } from 'preact/hooks'
import { takeToken } from '../api.ts'
import { Chart } from '../chart.tsx'
import { count, plural, size } from '../format.ts'
import { Frame } from '../frame.tsx'
import { Badge, Card, Empty, Loaded } from '../parts.tsx'
import { refreshAll, usePolled } from '../polling.ts'
import { followTheme } from '../theme.ts'
import { ThreadCard } from '../thread-card.tsx'
import '../style.css'
import { ActorDetail } from './actor-detail.tsx'
import { ActorList } from './actor-list.tsx'
import { Problems } from './problems.tsx'
import { Definitions, Programs } from './totals.tsx'
import { threadName } from './words.ts'

function App(): VNode {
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
        <Loaded of={view}>{(it) => <SystemPage view={it} />}</Loaded>
      )}
    </Frame>
  )
}

function readiness({ isReady }: SystemView): VNode {
  return <Badge tone={isReady ? 'good' : 'bad'}>{isReady ? 'Ready' : 'Not ready'}</Badge>
}

function SystemPage({ view }: { view: SystemView }): VNode {
  const [worker, setWorker] = useState<number>()
  const [key, setKey] = useState<string>()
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
            {plural(it.actors ?? null, 'actor')} · load {count(it.load && it.load * 100)}% · heap{' '}
            {size({ sizeBytes: it.heapBytes })}
          </ThreadCard>
        ))}
      </div>
      <div class="split">
        <div>
          <ActorList worker={worker} chosen={key} onChoose={setKey} />
          <Programs view={view} />
          <Definitions view={view} />
        </div>
        <div class="sticky">
          {key !== undefined && <ActorDetail key={key} actorKey={key} onChoose={setKey} />}
          <Charts />
        </div>
      </div>
    </>
  )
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
addEventListener('hashchange', () => {
  takeToken()
  refreshAll()
})
render(<App />, document.body.appendChild(document.createElement('div')))
