// Topics: the list, and one topic's partitions and settings.

import type {
  CountView,
  Page,
  PartitionView,
  SettingView,
  SizesView,
  TopicCountView,
  TopicSummary,
} from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { settingDuration } from '../../src/printed-values.ts'
import { typedSetting, unitProblem } from '../../src/typed-values.ts'
import { ActionDialog, Opener } from '../actions.tsx'
import { useAddressed } from '../address.ts'
import { ApiError, request, withQuery } from '../api.ts'
import { requestChange } from '../change-warnings.tsx'
import { useCluster, useCommand } from '../cluster.ts'
import { atMost, count, link, pairsOf, size } from '../format.ts'
import {
  Badge,
  Card,
  Check,
  Empty,
  Field,
  Heading,
  Loaded,
  Pager,
  Problem,
  Search,
  SettingValue,
  Table,
  useFields,
} from '../parts.tsx'
import { type Polled, useLoaded, usePolled } from '../polling.ts'
import { TopicGroups } from './groups.tsx'
import { DeleteMatching, DeleteTopic, EmptyTopic } from './topic-deletion.tsx'

const PATH = '/v1/console/topics'

type DialogProps = { topic: string; onClose: () => void }

export function TopicsPage({ name }: { name?: string }): VNode {
  return name === undefined ? <TopicList /> : <Topic topic={name} />
}

/** Counting reads records, so it has a slower poll of its own. */
function useCounts(topics: readonly string[]): Polled<TopicCountView[]> {
  return useLoaded<TopicCountView[]>(
    topics.join(),
    async () => (topics.length === 0 ? [] : await request('POST', `${PATH}/count`, { topics })),
    5000,
  )
}

/** The size of a topic with all its replicas, as text. */
function useTopicSizes(): (topic: string) => string {
  const { data, error } = usePolled<SizesView>('/v1/console/sizes', 5000)
  return (topic) => size(error ? undefined : data?.topics.find(({ name }) => name === topic))
}

function Records({ of }: { of: CountView | undefined }): VNode {
  const why = 'There may be fewer: the log is too long to read it all, or a transaction is open.'
  return (
    <span title={of?.isRecordsUpperBound && why}>
      {atMost(of?.records, of?.isRecordsUpperBound)}
    </span>
  )
}

function TopicList(): VNode {
  const [search, setSearch] = useAddressed('search')
  const [internal, setInternal] = useAddressed('internal', ['false', 'true'])
  const [page, setPage] = useState(0)
  const topics = usePolled<Page<TopicSummary>>(withQuery(PATH, { search, internal, page }), 2000)
  const counts = useCounts(topics.data?.items.map(({ name }) => name) ?? [])
  const { externalFlags, hasRates } = useCluster()
  const isOwn = externalFlags === undefined
  const sizeOf = useTopicSizes()
  return (
    <>
      <Heading title="Topics">
        <Search label="Search topics" value={search} onValue={setSearch} />
        <Check
          label="Internal"
          value={internal === 'true'}
          onValue={(on) => setInternal(String(on))}
        />
        <Opener
          label="Delete by pattern"
          class="danger"
          dialog={(close) => <DeleteMatching onClose={close} />}
        />
        <Opener
          label="Create topic"
          class="primary"
          dialog={(close) => <Create onClose={close} />}
        />
      </Heading>
      <Card>
        <Loaded of={topics}>
          {(shown) =>
            shown.total === 0 ? (
              <Empty title={search ? 'No topic matches' : 'No topics yet'}>
                {!search && 'Create one here, or from any Kafka client.'}
              </Empty>
            ) : (
              <>
                {/* A topic that was just deleted is no problem. */}
                {counts.error && ![0, 404].includes(counts.error.status) && (
                  <Problem error={counts.error} />
                )}
                <Table
                  columns={[
                    'Name',
                    'Health',
                    '#Size',
                    '#Partitions',
                    '#Replicas',
                    '#Records',
                    ...(isOwn ? ['#Records/s'] : []),
                  ]}
                >
                  {shown.items.map((it) => (
                    <tr key={it.name} class="link">
                      <td class="text">
                        <a href={link('topics', it.name)}>{it.name}</a>
                      </td>
                      <td>
                        {it.offline > 0 && <Badge tone="bad">{count(it.offline)} offline</Badge>}{' '}
                        {it.underReplicated > 0 && (
                          <Badge tone="warn">{count(it.underReplicated)} under-replicated</Badge>
                        )}
                        {it.offline + it.underReplicated === 0 && (
                          <Badge tone="good">in sync</Badge>
                        )}
                      </td>
                      <td class="number">{sizeOf(it.name)}</td>
                      <td class="number">{count(it.partitions)}</td>
                      <td class="number">{it.replicas}</td>
                      <td class="number">
                        <Records of={counts.data?.find(({ topic }) => topic === it.name)} />
                      </td>
                      {isOwn && (
                        <td class="number">{count(hasRates ? it.recordsPerSecond : null)}</td>
                      )}
                    </tr>
                  ))}
                </Table>
                <Pager of={shown} page={page} onPage={setPage} />
              </>
            )
          }
        </Loaded>
      </Card>
    </>
  )
}

function Topic({ topic }: { topic: string }): VNode {
  const [page, setPage] = useState(0)
  const partitions = usePolled<Page<PartitionView>>(
    withQuery('/v1/console/partitions', { topic, page }),
  )
  const total = partitions.data?.total ?? 0
  const sizeOf = useTopicSizes()
  const [counted] = useCounts([topic]).data ?? []
  return (
    <>
      <Heading
        title={
          <>
            <a href={link('topics')}>Topics</a> / <bdi>{topic}</bdi>
          </>
        }
      >
        <a class="button" href={link('records', topic)}>
          View records
        </a>
        <Opener
          label="Add partitions"
          dialog={(close) => <Grow topic={topic} total={total} onClose={close} />}
        />
        <Opener
          label="Empty topic"
          class="danger"
          dialog={(close) => <EmptyTopic topic={topic} onClose={close} />}
        />
        <Opener
          label="Delete topic"
          class="danger"
          dialog={(close) => <DeleteTopic topic={topic} onClose={close} />}
        />
      </Heading>
      <Card
        title="Partitions"
        tools={
          <span class="muted">
            Records: <Records of={counted} /> · Size: {sizeOf(topic)} · Filled replicas are in sync
          </span>
        }
      >
        <Loaded of={partitions}>
          {(shown) => (
            <>
              <Table
                columns={[
                  'Partition',
                  'Leader',
                  'Replicas',
                  '#Epoch',
                  '#Start offset',
                  '#High watermark',
                  '#Records',
                ]}
              >
                {shown.items.map((it) => (
                  <tr key={it.partition}>
                    <td>{it.partition}</td>
                    <td>
                      {it.leader < 0 ? <Badge tone="bad">none</Badge> : `Broker ${it.leader}`}
                    </td>
                    <td>
                      {it.replicas.map((id) => {
                        const role =
                          id === it.leader
                            ? 'leader'
                            : it.isr.includes(id)
                              ? 'in-sync'
                              : 'out-of-sync'
                        return (
                          <span
                            key={id}
                            class={`replica ${role}`}
                            role="img"
                            title={role}
                            aria-label={`${id} ${role}`}
                          >
                            {id}
                          </span>
                        )
                      })}
                    </td>
                    <td class="number">{it.leaderEpoch}</td>
                    <td class="number">{count(it.logStartOffset)}</td>
                    <td class="number">{count(it.highWatermark)}</td>
                    <td class="number">
                      <Records of={counted?.partitions[it.partition]} />
                    </td>
                  </tr>
                ))}
              </Table>
              <Pager of={shown} page={page} onPage={setPage} />
            </>
          )}
        </Loaded>
      </Card>
      <TopicGroups topic={topic} />
      <Settings topic={topic} />
    </>
  )
}

function Settings({ topic }: { topic: string }): VNode {
  const settings = usePolled<SettingView[]>(withQuery('/v1/console/settings', { topic }), 3000)
  return (
    <Card title="Settings">
      <Loaded of={settings}>
        {(all) => (
          <Table columns={['Name', 'Value', '']}>
            {all
              .toSorted((a, b) => Number(b.isOwn) - Number(a.isOwn))
              .map((it) => (
                <tr key={it.name}>
                  <td class="mono">{it.name}</td>
                  <td class="mono text">
                    <SettingValue name={it.name} value={it.value} />{' '}
                    {it.isOwn && <Badge tone="info">set on topic</Badge>}
                  </td>
                  <td class="number">
                    <Opener
                      label="Change"
                      class="quiet"
                      dialog={(close) => <Change topic={topic} setting={it} onClose={close} />}
                    />
                  </td>
                </tr>
              ))}
          </Table>
        )}
      </Loaded>
    </Card>
  )
}

function Create({ onClose }: { onClose: () => void }): VNode {
  const usual = String(Math.min(3, useCluster().brokers.length))
  const [{ name, partitions, replicas, config }, field] = useFields({
    name: '',
    partitions: '3',
    replicas: usual,
    config: '',
  })
  const pairs = pairsOf(config).map(([name, text]) => [name, typedSetting(name, text)] as const)
  const flags = [
    '-p',
    partitions,
    '-r',
    replicas,
    ...pairs.flatMap((pair) => ['-c', pair.join('=')]),
  ]
  const body = {
    name,
    partitions: Number(partitions),
    replicas: Number(replicas),
    config: Object.fromEntries(pairs),
  }
  return (
    <ActionDialog
      title="Create a topic"
      label="Create"
      onClose={onClose}
      command={useCommand()('topic create', [name || 'NAME'], flags)}
      run={async () => {
        for (const [setting, value] of pairs) expectUnits(setting, value)
        await requestChange('POST', PATH, body)
        return `Created the topic ${name}.`
      }}
    >
      <Field label="Name" required {...field('name')} />
      <div class="row">
        <Field label="Partitions" kind="number" required {...field('partitions')} />
        <Field label="Replicas" kind="number" required {...field('replicas')} />
      </div>
      <Field
        label="Settings, one per line"
        kind="lines"
        placeholder="cleanup.policy=compact"
        {...field('config')}
      />
    </ActionDialog>
  )
}

function Grow({ topic, total, onClose }: DialogProps & { total: number }): VNode {
  const [value, onValue] = useState(String(total + 1))
  return (
    <ActionDialog
      title="Add partitions"
      label="Add"
      onClose={onClose}
      command={useCommand()('topic alter', [topic], ['-p', value])}
      run={async () => {
        await requestChange('PUT', PATH, { topic, partitions: Number(value) })
        return `Added partitions to ${topic}, which now has ${count(value)}.`
      }}
    >
      <Field
        label="New number of partitions"
        kind="number"
        required
        value={value}
        onValue={onValue}
      />
      <p>Keys will map to other partitions, and the number cannot be lowered again.</p>
    </ActionDialog>
  )
}

function Change({ topic, setting, onClose }: DialogProps & { setting: SettingView }): VNode {
  const [text, onValue] = useState(setting.value ?? '')
  const value = typedSetting(setting.name, text)
  const words = settingDuration(setting.name, value)
  const [resets, setResets] = useState(false)
  const flags = resets ? ['--delete-config', setting.name] : ['-c', `${setting.name}=${value}`]
  const config = { [setting.name]: resets ? null : value }
  return (
    <ActionDialog
      title="Change a setting"
      label="Save"
      onClose={onClose}
      command={useCommand()('topic alter', [topic], flags)}
      run={async () => {
        if (!resets) expectUnits(setting.name, value)
        await requestChange('PUT', PATH, { topic, config })
        return `Set ${setting.name} of ${topic} to ${resets ? 'its default' : value}.`
      }}
    >
      {!resets && <Field label={setting.name} value={text} onValue={onValue} />}
      {!resets && words && <p>That is {words}.</p>}
      {setting.isOwn && <Check label="Use the default" value={resets} onValue={setResets} />}
    </ActionDialog>
  )
}

function expectUnits(setting: string, value: string): void {
  const problem = unitProblem(setting, value)
  if (problem !== undefined) throw new ApiError(400, problem)
}
