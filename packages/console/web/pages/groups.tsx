// Groups: members, assignments, lag over time, resetting offsets; and the open transactions.

import type {
  BlockedView,
  GroupSummary,
  GroupView,
  Page,
  TopicGroupsView,
  TransactionView,
} from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { ActionDialog, Opener } from '../actions.tsx'
import { leaveAfter, useAddressed } from '../address.ts'
import { request, withQuery } from '../api.ts'
import { Chart } from '../chart.tsx'
import { useCommand } from '../cluster.ts'
import { atMost, count, duration, link, plural, time } from '../format.ts'
import { Badge, Card, Empty, Heading, Loaded, Pager, Search, Stats, Table } from '../parts.tsx'
import { usePolled } from '../polling.ts'
import { Reset } from './group-reset.tsx'

export function GroupsPage({ name }: { name?: string }): VNode {
  return name === undefined ? <GroupList /> : <Group group={name} />
}

function GroupList(): VNode {
  const [search, setSearch] = useAddressed('search')
  const [page, setPage] = useState(0)
  const groups = usePolled<Page<GroupSummary>>(
    withQuery('/v1/console/groups', { search, page }),
    2000,
  )
  return (
    <>
      <Heading title="Groups">
        <Search label="Search groups" value={search} onValue={setSearch} />
      </Heading>
      <Card>
        <Loaded of={groups}>
          {(shown) =>
            shown.total === 0 ? (
              <Empty title={search ? 'No group matches' : 'No groups yet'}>
                {!search && 'A group appears when a consumer joins it or commits offsets.'}
              </Empty>
            ) : (
              <>
                <GroupTable groups={shown.items} />
                <Pager of={shown} page={page} onPage={setPage} />
              </>
            )
          }
        </Loaded>
      </Card>
      <Transactions />
    </>
  )
}

function GroupTable({ groups }: { groups: readonly GroupSummary[] }): VNode {
  return (
    <Table columns={['Group', 'State', 'Type', '#Members', '#Lag']}>
      {groups.map((it) => (
        <tr key={it.group}>
          <td class="text">
            <a href={link('groups', it.group)}>{it.group || '(empty id)'}</a>
          </td>
          <td>
            <State of={it.state} /> {it.blocked && <Blocked of={it.blocked} />}
          </td>
          <td>{it.type}</td>
          <td class="number">{count(it.members)}</td>
          <td class="number">{atMost(it.isLagUnknown ? null : it.lag, it.isLagUpperBound)}</td>
        </tr>
      ))}
    </Table>
  )
}

/** Links to the page that lists the blocked keys with their causes. */
function Blocked({ of: { type, name, count, text } }: { of: BlockedView }): VNode {
  const kind = type === 'workflow' ? `workflow.${name}` : name
  return (
    <a href={link(type === 'processor' ? 'processors' : 'entities', kind)}>
      <Badge tone={count === null ? 'warn' : 'bad'}>{text}</Badge>
    </a>
  )
}

function State({ of }: { of: string }): VNode {
  return <Badge tone={of === 'Stable' ? 'good' : of === 'Empty' ? 'plain' : 'warn'}>{of}</Badge>
}

/** For the page of a topic. */
export function TopicGroups({ topic }: { topic: string }): VNode {
  const [page, setPage] = useState(0)
  const polled = usePolled<TopicGroupsView>(
    withQuery('/v1/console/topic-groups', { topic, page }),
    5000,
  )
  return (
    <Card title="Groups that read it">
      <Loaded of={polled}>
        {({ groups, unknown }) => (
          <>
            {unknown && (
              <p class="notice warn">
                Groups that could not be described may read it too: {unknown}
              </p>
            )}
            {groups.total === 0 ? <p>None.</p> : <GroupTable groups={groups.items} />}
            <Pager of={groups} page={page} onPage={setPage} />
          </>
        )}
      </Loaded>
    </Card>
  )
}

function Transactions(): VNode {
  const [page, setPage] = useState(0)
  const open = usePolled<Page<TransactionView>>(
    withQuery('/v1/console/transactions', { page }),
    2000,
  )
  return (
    <Card title="Open transactions">
      <Loaded of={open}>
        {(shown) =>
          shown.total === 0 ? (
            <p>None.</p>
          ) : (
            <>
              <Table columns={['Transactional id', 'State', 'Producer id', 'Began', 'Partitions']}>
                {shown.items.map((it) => (
                  <tr key={it.transactionalId}>
                    <td class="text">{it.transactionalId}</td>
                    <td>
                      <Badge tone="info">{it.state}</Badge>
                    </td>
                    <td>{String(it.producerId)}</td>
                    <td>{it.startedAt === undefined ? '–' : time(it.startedAt)}</td>
                    <td class="text">{it.partitions}</td>
                  </tr>
                ))}
              </Table>
              <Pager of={shown} page={page} onPage={setPage} />
            </>
          )
        }
      </Loaded>
    </Card>
  )
}

function Group({ group }: { group: string }): VNode {
  const [page, setPage] = useState(0)
  const polled = usePolled<GroupView>(withQuery('/v1/console/group', { group, page }), 2000)
  const topics = polled.data?.topics ?? []
  return (
    <>
      <Heading
        title={
          <>
            <a href={link('groups')}>Groups</a> / <bdi>{group}</bdi>
          </>
        }
      >
        <Opener
          label="Reset offsets"
          dialog={(close) => (
            <Reset
              group={group}
              topics={topics}
              uncommitted={polled.data?.uncommitted}
              onClose={close}
            />
          )}
        />
        <Opener
          label="Delete group"
          class="danger"
          dialog={(close) => <Delete group={group} onClose={close} />}
        />
      </Heading>
      <Loaded of={polled}>
        {(it) => (
          <>
            <Stats
              items={[
                ['State', it.state],
                ['Type', it.type],
                ['Coordinator', `Broker ${it.coordinator}`],
                [
                  'Lag in records',
                  it.lag === null || it.isLagUnknown
                    ? 'unknown'
                    : atMost(it.lag, it.isLagUpperBound),
                ],
                ['Lag in time', lagInTime(it)],
              ]}
            />
            {it.blocked && (
              <p class="notice warn" role="status">
                The {it.blocked.type} has <Blocked of={it.blocked} />. The lag leaves out the work
                that waits there.
              </p>
            )}
            <div class="halves">
              <Card title="Lag in records">
                <Chart label="Records" samples={it.lagRecords} />
              </Card>
              <Card title="Lag in seconds">
                <Chart label="Seconds" samples={it.lagSeconds} />
              </Card>
            </div>
            <Card
              title="Members"
              tools={
                it.memberCount > it.members.length &&
                `first ${it.members.length} of ${count(it.memberCount)}`
              }
            >
              {it.memberCount === 0 ? (
                <p>None.</p>
              ) : (
                <Table columns={['Client', 'Host', 'Member id', 'Assignment']}>
                  {it.members.map((member) => (
                    <tr key={member.memberId}>
                      <td class="text">{member.clientId}</td>
                      <td>{member.clientHost}</td>
                      <td class="text mono">{member.memberId}</td>
                      <td class="text">{member.assignment}</td>
                    </tr>
                  ))}
                </Table>
              )}
            </Card>
            {it.deadLetters && <DeadLetters of={it.deadLetters} />}
            <Card title="Offsets">
              {it.uncommitted > 0 && (
                <p>
                  Nothing is committed in {plural(it.uncommitted, 'partition')}, so all records
                  there count as lag.
                </p>
              )}
              <Table columns={['Topic', '#Partition', '#Committed', '#End', '#Lag', '']}>
                {it.offsets.items.map((offset) => (
                  <tr key={`${offset.topic}/${offset.partition}`}>
                    <td class="text">
                      <a href={link('topics', offset.topic)}>{offset.topic}</a>
                    </td>
                    <td class="number">{offset.partition}</td>
                    <td class="number">
                      <Committed of={offset} />
                    </td>
                    <td class="number">{count(offset.logEndOffset)}</td>
                    <td class="number">{atMost(offset.lag, offset.isLagUpperBound)}</td>
                    <td class="number">
                      <Opener
                        label="Move"
                        class="quiet"
                        dialog={(close) => (
                          <Reset group={group} topics={topics} only={offset} onClose={close} />
                        )}
                      />
                    </td>
                  </tr>
                ))}
              </Table>
              <Pager of={it.offsets} page={page} onPage={setPage} />
            </Card>
          </>
        )}
      </Loaded>
    </>
  )
}

/** Links to the records from there on, as the offset itself may be that of a transaction's marker. */
function Committed({ of }: { of: GroupView['offsets']['items'][number] }): VNode {
  const { topic, partition, committed, logEndOffset = 0 } = of
  if (committed === undefined || BigInt(committed) >= BigInt(logEndOffset))
    return <>{count(committed)}</>
  const query = { partition, from: 'Offset', offset: String(committed) }
  return (
    <a
      href={withQuery(link('records', topic), query)}
      title="The records that the group reads next"
    >
      {count(committed)}
    </a>
  )
}

function DeadLetters({ of }: { of: NonNullable<GroupView['deadLetters']> }): VNode {
  return (
    <Card title="Dead letters">
      {'unknown' in of ? (
        <p>The group's settings cannot be read: {of.unknown}</p>
      ) : (
        <p>
          Records that are rejected or reach the delivery limit go to{' '}
          <a href={link('topics', of.topic)}>
            <bdi>{of.topic}</bdi>
          </a>
          , {of.copiesRecords ? 'with their keys and values' : 'as headers only'}.
        </p>
      )}
    </Card>
  )
}

function lagInTime({ lag, lagSeconds }: GroupView): string {
  const seconds = lagSeconds.at(-1)?.[1]
  if (lag === null || seconds === undefined) return '–'
  return seconds < 0.5 ? '0 seconds' : duration(Math.round(seconds) * 1000)
}

function Delete({ group, onClose }: { group: string; onClose: () => void }): VNode {
  const run = async (): Promise<string> => {
    await leaveAfter(request('DELETE', withQuery('/v1/console/group', { group })), link('groups'))
    return `Deleted the group ${group}.`
  }
  return (
    <ActionDialog
      title="Delete this group?"
      label="Delete"
      isDangerous
      onClose={onClose}
      command={useCommand()('group delete', [group])}
      run={run}
    >
      <p>
        The committed offsets of <bdi>{group}</bdi> are deleted for good. The group must have no
        members.
      </p>
    </ActionDialog>
  )
}
