// Map: the brokers and the links between them, and the faults that a click injects.

import type { BrokerView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { type Fault, faultsOnLink, isCut, paramsText } from '../../src/faults.ts'
import { Action } from '../actions.tsx'
import { request } from '../api.ts'
import { Chart } from '../chart.tsx'
import { useCluster, useCommand } from '../cluster.ts'
import { count, plural } from '../format.ts'
import { Badge, Card, Field, Stats } from '../parts.tsx'
import { usePolled } from '../polling.ts'

const WIDTH = 540
const HEIGHT = 390
const DOTS_MAX = 36
const FAULTS_MAX = 20
const DONE: Readonly<Record<string, string>> = {
  Kill: 'Killed broker',
  Pause: 'Paused broker',
  Resume: 'Resumed broker',
  Restart: 'Restarted broker',
  Cut: 'Cut the link',
}

export function MapPage(): VNode {
  const cluster = useCluster()
  const { brokers, underReplicated, offline } = cluster
  const faults = usePolled<{ faults: Fault[] }>('/v1/faults').data?.faults ?? []
  const [selected, select] = useState<readonly number[]>([])
  const [broker, other] = brokers.filter(({ id }) => selected.includes(id))
  const running = brokers.filter(({ state }) => state === 'running').length
  return (
    <>
      <h1 class="hidden">Map</h1>
      <Stats
        items={[
          [
            'Brokers up',
            `${running} of ${brokers.length}`,
            running < brokers.length ? 'warn' : 'plain',
          ],
          ['Topics', count(cluster.topics)],
          ['Partitions', count(cluster.partitions)],
          ['Under-replicated', count(underReplicated), underReplicated ? 'warn' : 'plain'],
          ['Offline', count(offline), offline ? 'bad' : 'plain'],
          [
            'Records/s',
            count(
              cluster.hasRates ? brokers.reduce((sum, it) => sum + it.recordsPerSecond, 0) : null,
            ),
          ],
        ]}
      />
      <div class="split">
        <div>
          <Card>
            <Diagram faults={faults} selected={selected} onSelect={select} />
          </Card>
          <Card title="Throughput">
            <Chart label="Records/s" samples={cluster.throughput} height={120} />
          </Card>
        </div>
        <div>
          {broker && other && <LinkActions key={selected.join()} a={broker.id} b={other.id} />}
          {broker && !other && <BrokerActions key={broker.id} broker={broker} />}
          {!broker && (
            <Card title="Inject a fault">
              <p>
                Select a broker to kill or pause it, or a link to cut or delay it. Each dot is a
                partition that the broker leads.
              </p>
            </Card>
          )}
          <ActiveFaults faults={faults} />
        </div>
      </div>
    </>
  )
}

function Diagram(props: {
  faults: readonly Fault[]
  selected: readonly number[]
  onSelect: (ids: number[]) => void
}): VNode {
  const { brokers, controllerId, hasRates } = useCluster()
  const size = brokers.length
  const scale = Math.min(1, 5.5 / size)
  const nodes = brokers.map((broker, index) => {
    const angle = (2 * Math.PI * index) / size - (size === 2 ? Math.PI : Math.PI / 2)
    const [reach, down] = size === 3 ? [155, 39] : [122, 0]
    const x = WIDTH / 2 + (size === 1 ? 0 : 190 * Math.cos(angle))
    return { broker, x, y: HEIGHT / 2 + down + (size === 1 ? 0 : reach * Math.sin(angle)) }
  })
  const control = (ids: number[], label: string) => ({
    role: 'button' as const,
    tabindex: 0,
    'aria-label': label,
    'aria-pressed': ids.join() === props.selected.join(),
    onClick: () => props.onSelect(ids),
    onKeyDown: (event: KeyboardEvent) => {
      if (event.key !== 'Enter' && event.key !== ' ') return
      event.preventDefault()
      props.onSelect(ids)
    },
  })
  const leadsPerDot = Math.ceil(Math.max(1, ...brokers.map(({ leads }) => leads ?? 0)) / DOTS_MAX)
  return (
    <svg class="map" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} aria-label="Brokers and links">
      {nodes.flatMap((a, index) =>
        nodes.slice(index + 1).map((b) => {
          const ids = [a.broker.id, b.broker.id]
          const [fault, ...others] = faultsOnLink(props.faults, ids)
          const isDown = a.broker.state !== 'running' || b.broker.state !== 'running'
          const ends = { x1: a.x, y1: a.y, x2: b.x, y2: b.y }
          const width = others.length > 0 ? 140 : 88
          const [x, y] = [(a.x + b.x) / 2, (a.y + b.y) / 2]
          return (
            <g
              key={ids.join()}
              class={`link ${fault ? (isCut(fault) ? 'cut' : 'slow') : isDown ? 'down' : ''}`}
              {...control(ids, `Link ${ids.join(' to ')}`)}
            >
              <line {...ends} class="target" />
              <line {...ends} />
              {fault ? (
                <rect x={x - width / 2} y={y - 11} width={width} height={22} rx={11} />
              ) : (
                <circle cx={x} cy={y} r={5 * scale} />
              )}
              {fault && (
                <text x={x} y={y + 4}>
                  {fault.kind === 'delay' ? `+${count(Number(fault.params.ms))} ms` : fault.kind}
                  {others.length > 0 && `, ${others.length} more`}
                </text>
              )}
            </g>
          )
        }),
      )}
      {nodes.map(({ broker, x, y }) => (
        <g
          key={broker.id}
          class={`node ${broker.state}`}
          transform={`translate(${x} ${y}) scale(${scale})`}
          {...control([broker.id], `Broker ${broker.id}, ${broker.state}, leads ${broker.leads}`)}
        >
          <circle r={54} />
          {Array.from({ length: Math.ceil((broker.leads ?? 0) / leadsPerDot) }, (_, at) => (
            <circle
              key={at}
              class="dot"
              r={3.5}
              cy={-63}
              transform={`rotate(${at * (360 / DOTS_MAX)})`}
            />
          ))}
          {broker.id === controllerId && broker.state === 'running' && (
            <text y={-27} class="role">
              controller
            </text>
          )}
          <text y={-6} class="name">
            Broker {broker.id}
          </text>
          <text y={12}>leads {count(broker.leads)}</text>
          <text y={28} class="state">
            {broker.state === 'running'
              ? `${count(hasRates ? broker.recordsPerSecond : null)}/s`
              : broker.state}
          </text>
        </g>
      ))}
    </svg>
  )
}

function Verb({ label, brokers }: { label: string; brokers: readonly number[] }): VNode {
  const verb = label.toLowerCase()
  return (
    <Action
      label={label}
      isDangerous={verb === 'kill' || verb === 'cut'}
      command={useCommand()(`chaos ${verb}`, brokers.map(String))}
      run={async () => {
        await request('POST', '/v1/chaos', { verb, brokers })
        return `${DONE[label]} ${brokers.join(' ↔ ')}.`
      }}
    />
  )
}

function BrokerActions({ broker }: { broker: BrokerView }): VNode {
  const { id, state, host, port, leads, replicas } = broker
  const verbs: Record<string, string[]> = {
    running: ['Kill', 'Pause', 'Restart'],
    paused: ['Resume', 'Kill'],
    starting: [],
  }
  return (
    <Card
      title={`Broker ${id}`}
      tools={
        <Badge tone={state === 'running' ? 'good' : state === 'killed' ? 'bad' : 'warn'}>
          {state}
        </Badge>
      }
    >
      <p>
        {host}:{port} · leads {count(leads)} · {plural(replicas, 'replica')}
      </p>
      {(verbs[state] ?? ['Restart']).map((label) => (
        <Verb key={label} label={label} brokers={[id]} />
      ))}
    </Card>
  )
}

function LinkActions({ a, b }: { a: number; b: number }): VNode {
  const [ms, setMs] = useState('200')
  const target = { links: { from: `broker-${a}`, to: `broker-${b}` } }
  return (
    <Card title={`Link ${a} ↔ ${b}`}>
      <Verb label="Cut" brokers={[a, b]} />
      <Action
        label="Delay"
        command={useCommand()('chaos inject', ['delay', `${a}:${b}`], ['-p', `ms=${ms}`])}
        run={async () => {
          await request('POST', '/v1/faults', { kind: 'delay', target, params: { ms: Number(ms) } })
          return `Delayed the link ${a} ↔ ${b} by ${count(ms)} ms.`
        }}
      >
        <Field label="Milliseconds" kind="duration" required value={ms} onValue={setMs} />
      </Action>
    </Card>
  )
}

function ActiveFaults({ faults }: { faults: readonly Fault[] }): VNode {
  const command = useCommand()
  return (
    <Card title="Active faults">
      {faults.length === 0 && <p>None.</p>}
      {faults.slice(0, FAULTS_MAX).map(({ id, kind, target, params }) => (
        <Action
          key={id}
          label="Heal"
          command={command('chaos heal', [id])}
          run={async () => {
            await request('DELETE', `/v1/faults/${id}`)
            return `Healed the ${kind} of ${target}.`
          }}
        >
          <span class="grow">
            <Badge tone="bad">{kind}</Badge> {target} <span class="mono">{paramsText(params)}</span>
          </span>
        </Action>
      ))}
      {faults.length > FAULTS_MAX && <p>And {count(faults.length - FAULTS_MAX)} more.</p>}
      {faults.length > 1 && (
        <Action
          label="Heal all"
          command={command('chaos heal', [])}
          run={async () => {
            await request('DELETE', '/v1/faults')
            return 'Healed all faults.'
          }}
        />
      )}
    </Card>
  )
}
