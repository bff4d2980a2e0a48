// The tables of `kafka-consumer-groups`, with the widths that Kafka's tool gives their columns.

import type { Admin, GroupDescription, TopicPartition } from '@actorlog/client'
import { partitionName } from '@actorlog/operations'

export type Row = readonly (string | number | bigint | undefined)[]
/** A heading, and its width; with `+`, the column grows with its cells. */
export type Column = readonly [heading: string, width: number, grows?: '+']
/** What --verbose adds. */
type Epochs = Awaited<ReturnType<Admin['describeGroupEpochs']>>

export const GROUP: Column = ['GROUP', 15, '+']
export const TOPIC: Column = ['TOPIC', 15, '+']
const CONSUMER: Column = ['CONSUMER-ID', 15, '+']
const HOST: Column = ['HOST', 15, '+']

export function offsetsTable(
  { group, members, offsets }: GroupDescription,
  epochs?: Epochs,
): string[] {
  const owners = new Map(
    members.flatMap((member) => member.assignment.map((it) => [partitionName(it), member])),
  )
  const leaderEpochs = new Map(epochs?.offsets.map((it) => [partitionName(it), it.leaderEpoch]))
  const rows = offsets.map(({ topic, partition, committed, logEndOffset }): Row => {
    const isKnown = committed !== undefined && logEndOffset !== undefined
    const lag = isKnown ? logEndOffset - committed : undefined
    const name = partitionName({ topic, partition })
    const { memberId, clientHost, clientId } = owners.get(name) ?? {}
    return [
      group,
      topic,
      partition,
      leaderEpochs.get(name),
      committed,
      logEndOffset,
      lag,
      memberId,
      clientHost,
      clientId,
    ]
  })
  const numbers = ['CURRENT-OFFSET', 'LOG-END-OFFSET', 'LAG'].map((it): Column => [it, 15])
  const epoch: Column | undefined = epochs && ['LEADER-EPOCH', 15]
  return table(
    [GROUP, TOPIC, ['PARTITION', 10], epoch, ...numbers, CONSUMER, HOST, ['CLIENT-ID', 0]],
    rows,
  )
}

export function membersTable({ group, members }: GroupDescription, epochs?: Epochs): string[] {
  const isMixed = new Set(epochs?.members.map((it) => it.isUpgraded)).size > 1
  const rows = members.map(({ memberId, groupInstanceId, clientHost, clientId, assignment }) => {
    const its = epochs?.members.find((it) => it.memberId === memberId)
    return [
      ...[group, memberId, groupInstanceId ?? '', clientHost, clientId, assignment.length],
      ...[
        its?.epoch,
        assignmentText(assignment),
        epochs?.assignmentEpoch,
        assignmentText(its?.target ?? []),
        `${its?.isUpgraded}`,
      ],
    ]
  })
  const verbose: (Column | undefined)[] = [
    ['CURRENT-EPOCH', 15],
    ['CURRENT-ASSIGNMENT', 20, '+'],
    ['TARGET-EPOCH', 15],
    ['TARGET-ASSIGNMENT', 20, '+'],
    isMixed ? ['UPGRADED', 0] : undefined,
  ]
  const instance: Column | undefined = members.some((it) => it.groupInstanceId)
    ? ['GROUP-INSTANCE-ID', 17, '+']
    : undefined
  const columns: (Column | undefined)[] = [
    GROUP,
    CONSUMER,
    instance,
    HOST,
    ['CLIENT-ID', 15, '+'],
    ['#PARTITIONS', 15],
  ]
  return epochs ? table([...columns, ...verbose], rows) : table(columns, rows).map((it) => `${it} `)
}

/** What --members --verbose prints before Kafka 4: the partitions of each topic, from 3.8 without its name. */
export function assignmentsTable(found: GroupDescription, isBefore38: boolean): string[] {
  const cells = found.members.map(({ assignment }) => {
    const topics = [...new Set(assignment.map(({ topic }) => topic))]
    const numbersOf = (topic: string): number[] =>
      assignment.filter((it) => it.topic === topic).map((it) => it.partition)
    const textOf = (topic: string): string =>
      isBefore38
        ? `${topic}(${numbersOf(topic).sort((a, b) => a - b)})`
        : `(${numbersOf(topic).map(String).sort()})`
    return topics.map(textOf).sort().join(', ') || '-'
  })
  return membersTable(found).map((line, at) => line + (cells[at - 1] ?? 'ASSIGNMENT'))
}

export async function stateTable(
  admin: Admin,
  found: GroupDescription,
  epochs: Epochs | undefined,
  { isKafka3, isBefore38 }: { isKafka3: boolean; isBefore38: boolean },
): Promise<string[]> {
  const { group, coordinator, protocol, state, members } = found
  const broker = (await admin.describeCluster()).brokers.find(({ id }) => id === coordinator)
  const address = `${broker?.host}:${broker?.port}${isBefore38 ? ' ' : '  '}(${coordinator})`
  return table(
    [
      isKafka3 ? ['GROUP', Math.max(25, address.length)] : GROUP,
      isKafka3 ? ['COORDINATOR (ID)', 25] : ['COORDINATOR (ID)', 25, '+'],
      ['ASSIGNMENT-STRATEGY', 20],
      ['STATE', isKafka3 ? 15 : 20],
      epochs && ['GROUP-EPOCH', 15],
      epochs && ['TARGET-ASSIGNMENT-EPOCH', 25],
      ['#MEMBERS', 0],
    ],
    [
      [
        group,
        address,
        isKafka3 ? protocol : protocol || undefined,
        state,
        epochs?.groupEpoch,
        epochs?.assignmentEpoch,
        members.length,
      ],
    ],
  )
}

/** A column that is undefined is left out, with its cells. */
export function table(columns: readonly (Column | undefined)[], rows: readonly Row[]): string[] {
  const lines = [columns.map((it) => it?.[0]), ...rows].map((row) =>
    row.map((it) => `${it ?? '-'}`),
  )
  const shown = columns.flatMap((column, at) => {
    if (column === undefined) return []
    const [, least, grows] = column
    const width = grows
      ? lines.reduce((most, line) => Math.max(most, line[at]?.length ?? 0), least)
      : least
    return { at, width }
  })
  return lines.map((line) => shown.map(({ at, width }) => line[at]?.padEnd(width)).join(' '))
}

/** As `orders:0,1;users:2`. */
function assignmentText(partitions: readonly TopicPartition[]): string | undefined {
  const numbers = new Map(partitions.map(({ topic }): [string, number[]] => [topic, []]))
  for (const { topic, partition } of partitions) numbers.get(topic)?.push(partition)
  const topics = Array.from(numbers, ([topic, its]) => `${topic}:${its.sort((a, b) => a - b)}`)
  return topics.sort().join(';') || undefined
}
