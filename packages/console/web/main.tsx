// The entry of the console: navigation, theme, keys, and the state of the connection.

import type { Overview } from '@actorlog/console'
import { render, type VNode } from 'preact'
import { useEffect, useErrorBoundary } from 'preact/hooks'
import { Dialogs } from './actions.tsx'
import { rememberBrowser, takeToken } from './api.ts'
import { ClusterContext } from './cluster.ts'
import { link } from './format.ts'
import { Frame } from './frame.tsx'
import { AccessPage } from './pages/access.tsx'
import { ActorsPage } from './pages/actors.tsx'
import { BrokersPage } from './pages/brokers.tsx'
import { EntitiesPage } from './pages/entities.tsx'
import { GroupsPage } from './pages/groups.tsx'
import { HistoryPage } from './pages/history.tsx'
import { MapPage } from './pages/map.tsx'
import { ProcessorsPage } from './pages/processors.tsx'
import { RecordsPage } from './pages/records.tsx'
import { SchemasPage } from './pages/schemas.tsx'
import { TimelinePage } from './pages/timeline.tsx'
import { TopicsPage } from './pages/topics.tsx'
import { WorkflowsPage } from './pages/workflows.tsx'
import { Badge, Empty, Loaded } from './parts.tsx'
import { usePolled, useVisit } from './polling.ts'
import { Results } from './results.tsx'
import { followTheme } from './theme.ts'
import './style.css'

const pages: readonly (readonly [string, (props: { name?: string }) => VNode])[] = [
  ['Map', MapPage],
  ['Topics', TopicsPage],
  ['Records', RecordsPage],
  ['Groups', GroupsPage],
  ['Actors', ActorsPage],
  ['Timeline', TimelinePage],
  ['Schemas', SchemasPage],
  ['Entities', EntitiesPage],
  ['Workflows', WorkflowsPage],
  ['Processors', ProcessorsPage],
  ['Brokers', BrokersPage],
  ['Access', AccessPage],
  ['History', HistoryPage],
]

/** These show what only the process of a cluster knows. */
const OWN_CLUSTER_PAGES = new Set(['Map', 'Actors', 'Timeline', 'History'])

function App(): VNode {
  const visit = useVisit()
  const overview = usePolled<Overview>('/v1/console/overview')
  const [, wanted, name] = location.hash.replace(/\?.*/s, '').split('/')
  const isExternal = overview.data?.externalFlags !== undefined
  const isOffered = (page: string): boolean => !(isExternal && OWN_CLUSTER_PAGES.has(page))
  const [title, Page] =
    pages.find(([it]) => it.toLowerCase() === wanted) ??
    (isExternal ? ['Topics', TopicsPage] : ['Map', MapPage])
  const [failure, retry] = useErrorBoundary()
  useEffect(() => retry(), [visit, title])
  const { data, error } = overview
  const cluster = data && (data.name ?? addressesOf(data))
  useEffect(() => {
    // A narrow tab shows only the beginning of its title.
    document.title = [cluster, title, 'actorlog'].filter(Boolean).join(' · ')
  }, [cluster, title])
  useEffect(() => {
    if (data?.name !== undefined) rememberBrowser(data.name)
  }, [data])
  useEffect(() => {
    // A shared address has no token. Its page is opened once the token has come.
    if (error?.status === 401 && location.hash.length > 2)
      localStorage.setItem('wanted', location.hash)
  }, [error?.status, visit])
  const content = (): VNode => {
    if (error?.status === 401)
      return (
        <Empty title="This page needs the cluster's token">
          Run actorlog console, or open the whole Console address that actorlog start printed.
        </Empty>
      )
    if (failure) return <Empty title="This page could not be shown">{String(failure)}</Empty>
    if (!isOffered(title))
      return (
        <Empty title={`${title} needs a cluster that actorlog runs`}>
          This console is only a Kafka client. The one that actorlog start serves has this page.
        </Empty>
      )
    return (
      <Loaded of={overview}>
        {() => (
          <Dialogs key={`${visit} ${data?.name}`}>
            <Page name={name === undefined ? undefined : decoded(name)} />
          </Dialogs>
        )}
      </Loaded>
    )
  }
  const label = cluster && (
    <span class="cluster">
      <bdi title={`Cluster ${cluster}`}>{cluster}</bdi>
      {data?.checkout && (
        <bdi class="checkout" title={`Started in ${data.checkout}`}>
          {data.checkout.split(/[\\/]/).at(-1) || data.checkout}
        </bdi>
      )}
    </span>
  )
  const links = pages.map(
    ([each], index) =>
      isOffered(each) && (
        <a
          key={each}
          href={link(each.toLowerCase())}
          title={index < 9 ? `Key ${index + 1}` : undefined}
          aria-current={each === title ? 'page' : undefined}
        >
          {each}
        </a>
      ),
  )
  return (
    <ClusterContext.Provider value={data}>
      <Frame
        of={overview}
        subject="cluster"
        label={label}
        links={links}
        health={(it) => <Health of={it} />}
      >
        {content()}
      </Frame>
      <Results />
    </ClusterContext.Provider>
  )
}

function addressesOf({ brokers: [first, ...others] }: Overview): string {
  if (first === undefined) return ''
  return `${first.host}:${first.port}${others.length > 0 ? ` and ${others.length} more` : ''}`
}

function Health({ of }: { of: Overview }): VNode {
  if (of.controllerId < 0) return <Badge tone="bad">No controller</Badge>
  if (of.offline) return <Badge tone="bad">Partitions offline</Badge>
  const isDegraded = of.underReplicated !== 0 || of.brokers.some(({ state }) => state !== 'running')
  return isDegraded ? <Badge tone="warn">Degraded</Badge> : <Badge tone="good">Healthy</Badge>
}

function decoded(name: string): string {
  try {
    return decodeURIComponent(name)
  } catch {
    return name
  }
}

function onKey(event: KeyboardEvent): void {
  const isTyping =
    event.target instanceof Element &&
    event.target.closest('input:not([type=checkbox]), textarea, select, dialog')
  if (isTyping || event.ctrlKey || event.metaKey || event.altKey) return
  const [page] = pages[Number(event.key) - 1] ?? []
  if (page !== undefined) location.hash = link(page.toLowerCase())
  if (event.key !== '/') return
  event.preventDefault()
  document.querySelector<HTMLInputElement>('main input')?.focus()
}

takeToken()
followTheme()
addEventListener('keydown', onKey)
render(<App />, document.body.appendChild(document.createElement('div')))
