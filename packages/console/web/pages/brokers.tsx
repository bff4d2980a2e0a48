// Brokers: what fills their disks, and their settings.

import type { BrokerSettingView, SizesView } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { isFound } from '../../src/name-search.ts'
import { useAddressed } from '../address.ts'
import { withQuery } from '../api.ts'
import { useCluster, useCommand } from '../cluster.ts'
import { count, link, size } from '../format.ts'
import {
  Badge,
  Card,
  Command,
  Heading,
  Loaded,
  Pager,
  Search,
  SettingValue,
  Stats,
  Table,
} from '../parts.tsx'
import { usePolled } from '../polling.ts'

const TOPICS_PER_PAGE = 15

export function BrokersPage({ name }: { name?: string }): VNode {
  return name === undefined ? <BrokerList /> : <Broker id={name} />
}

function BrokerList(): VNode {
  const { brokers, controllerId } = useCluster()
  const sizes = usePolled<SizesView>('/v1/console/sizes', 3000)
  const command = useCommand()
  const ids = new Set([...brokers, ...(sizes.data?.brokers ?? [])].map(({ id }) => id))
  return (
    <>
      <Heading title="Brokers" />
      <Card>
        <Table columns={['Broker', 'State', 'Address', '#Leads', '#Replicas', '#Size', '#Free']}>
          {[...ids]
            .sort((a, b) => a - b)
            .map((id) => {
              const it = brokers.find((each) => each.id === id)
              const disk = sizes.data?.brokers.find((each) => each.id === id)
              return (
                <tr key={id} class="link">
                  <td>
                    <a href={link('brokers', String(id))}>Broker {id}</a>
                  </td>
                  <td>
                    <Badge tone={it?.state === 'running' ? 'good' : 'bad'}>
                      {it?.state ?? 'not running'}
                    </Badge>{' '}
                    {id === controllerId && <Badge tone="info">controller</Badge>}
                  </td>
                  <td class="mono text">{it ? `${it.host}:${it.port}` : '–'}</td>
                  <td class="number">{count(it?.leads)}</td>
                  <td class="number">{count(it?.replicas)}</td>
                  <td class="number">{size(disk)}</td>
                  <td class="number">{size({ sizeBytes: disk?.freeBytes })}</td>
                </tr>
              )
            })}
        </Table>
        <div class="action">
          <Command text={command('broker list', [], ['--sizes'])} />
        </div>
      </Card>
      <Card title="Topics by size" tools={<span class="muted">With all replicas</span>}>
        <Loaded of={sizes}>{({ topics }) => <TopicSizes topics={topics} />}</Loaded>
        <div class="action">
          <Command text={command('topic list', [], ['--sizes', '--internal'])} />
        </div>
      </Card>
    </>
  )
}

function TopicSizes({ topics }: Pick<SizesView, 'topics'>): VNode {
  const [page, setPage] = useState(0)
  if (topics.length === 0) return <p>None.</p>
  const first = Math.min(page, Math.ceil(topics.length / TOPICS_PER_PAGE) - 1) * TOPICS_PER_PAGE
  const largest = topics[0]?.sizeBytes || 1
  return (
    <>
      <Table columns={['Topic', '#Size', '']}>
        {topics.slice(first, first + TOPICS_PER_PAGE).map((it) => (
          <tr key={it.name} class="link">
            <td class="text">
              <a href={link('topics', it.name)}>{it.name}</a>
            </td>
            <td class="number">{size(it)}</td>
            <td class="share">
              <span class="bar">
                <span style={{ width: `${(100 * (it.sizeBytes ?? 0)) / largest}%` }} />
              </span>
            </td>
          </tr>
        ))}
      </Table>
      <Pager
        of={{ total: topics.length, pageSize: TOPICS_PER_PAGE }}
        page={page}
        onPage={setPage}
      />
    </>
  )
}

function Broker({ id }: { id: string }): VNode {
  const broker = useCluster().brokers.find((it) => String(it.id) === id)
  const sizes = usePolled<SizesView>(withQuery('/v1/console/sizes', { broker: id }), 3000)
  const settings = usePolled<BrokerSettingView[]>(
    withQuery('/v1/console/broker-settings', { broker: id }),
    5000,
  )
  const [search, setSearch] = useAddressed('search')
  const disk = sizes.data?.brokers.find((it) => String(it.id) === id)
  const isDefault = (it: BrokerSettingView): boolean => it.source === 'DEFAULT_CONFIG'
  return (
    <>
      <Heading
        title={
          <>
            <a href={link('brokers')}>Brokers</a> / <bdi>{id}</bdi>
          </>
        }
      />
      <Stats
        items={[
          ['State', broker?.state ?? 'not running'],
          ['Leads', count(broker?.leads)],
          ['Replicas', count(broker?.replicas)],
          ['Size', size(disk)],
          ['Free', size({ sizeBytes: disk?.freeBytes })],
        ]}
      />
      <Card title="Topics on this broker">
        <Loaded of={sizes}>
          {({ topics }) =>
            typeof disk?.sizeBytes === 'number' ? <TopicSizes topics={topics} /> : <p>Unknown.</p>
          }
        </Loaded>
      </Card>
      <Card
        title="Settings"
        tools={<Search label="Search settings" value={search} onValue={setSearch} />}
      >
        <div class="action">
          <Command text={useCommand()('config get', [], ['--broker', id, '--all'])} />
        </div>
        <Loaded of={settings}>
          {(all) => (
            <Table columns={['Name', 'Value', 'Source']}>
              {all
                .filter(({ name }) => isFound(name, search))
                .sort(
                  (a, b) =>
                    Number(isDefault(a)) - Number(isDefault(b)) || (a.name < b.name ? -1 : 1),
                )
                .map((it) => (
                  <tr key={it.name}>
                    <td class="mono text">{it.name}</td>
                    <td class="mono text">
                      {it.sensitive ? (
                        '(hidden)'
                      ) : (
                        <SettingValue name={it.name} value={it.value ?? '–'} />
                      )}
                    </td>
                    <td>
                      <Badge tone={isDefault(it) ? 'muted' : 'info'}>
                        {it.source
                          .replace(/_CONFIG$/, '')
                          .replaceAll('_', ' ')
                          .toLowerCase()}
                      </Badge>
                    </td>
                  </tr>
                ))}
            </Table>
          )}
        </Loaded>
      </Card>
    </>
  )
}
