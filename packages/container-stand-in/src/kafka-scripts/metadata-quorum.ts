// `kafka-metadata-quorum describe`: --status and --replication.

import { ZERO_UUID } from '@actorlog/bytes'
import { CommandError } from '@actorlog/cli/command-parts'
import type { Client } from '@actorlog/client'
import { type DescribeQuorumResponse, describeQuorumApi } from '@actorlog/protocol/client'
import { connected, expectNoError, isBeforeRelease, print, type Script } from './script.ts'

type Partition = DescribeQuorumResponse['topics'][number]['partitions'][number]
type Replica = Partition['currentVoters'][number]
type Quorum = Partition & Pick<DescribeQuorumResponse, 'nodes'> & { readonly leader: Replica }

/** Enough for several elections. A health check should name the cause before it is cut off. */
const ELECTION_MS = 10_000
const SWITCHES = ['status', 'replication', 'human-readable']
const HEADS = [
  'NodeId',
  'DirectoryId',
  'LogEndOffset',
  'Lag',
  'LastFetchTimestamp',
  'LastCaughtUpTimestamp',
  'Status',
]

export const metadataQuorum: Script = {
  flags: { switches: SWITCHES, valued: [], subcommands: { describe: SWITCHES } },
  async run(call) {
    const { flags } = call
    flags.subcommand()
    const action = flags.action({ status: [], replication: ['human-readable'] })
    await connected(call, async (client) => {
      const quorum = await quorumOf(client)
      const hasDirectories = !isBeforeRelease(call, 3, 9)
      const lines =
        action === 'status'
          ? statusLines(quorum, (await client.admin.describeCluster()).clusterId, hasDirectories)
          : replicationLines(quorum, flags.has('human-readable'), hasDirectories)
      print(call, ...lines)
    })
  },
}

async function quorumOf(client: Client): Promise<Quorum> {
  // This call waits for a leader, but its result lacks the directories and the endpoints.
  await client.admin.describeQuorum({ timeout: ELECTION_MS })
  const { topics, nodes } = expectNoError(
    await client.request(describeQuorumApi, {
      topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
    }),
  )
  const found = topics[0]?.partitions[0]
  const leader = found?.currentVoters.find(({ replicaId }) => replicaId === found.leaderId)
  if (found !== undefined && leader !== undefined) return { ...found, nodes, leader }
  throw new CommandError('the controller quorum has just lost its leader', {
    code: 'NOT_LEADER_OR_FOLLOWER',
    exitCode: 1,
  })
}

function statusLines(quorum: Quorum, clusterId: string | null, hasDirectories: boolean): string[] {
  const listOf = (replicas: readonly Replica[]): string =>
    hasDirectories
      ? replicas.map((it) => replicaText(it, quorum)).join(', ')
      : replicas.map((it) => it.replicaId).join()
  const { leader, currentVoters, observers } = quorum
  const slowest = currentVoters.reduce((a, b) => (b.logEndOffset < a.logEndOffset ? b : a))
  const [newest, oldest] = [leader.lastCaughtUpTimestamp, slowest.lastCaughtUpTimestamp]
  const lagMs = newest < 0 || oldest < 0 ? -1 : newest - oldest
  return Object.entries({
    ClusterId: clusterId,
    LeaderId: quorum.leaderId,
    LeaderEpoch: quorum.leaderEpoch,
    HighWatermark: quorum.highWatermark,
    MaxFollowerLag: leader.logEndOffset - slowest.logEndOffset,
    MaxFollowerLagTimeMs: slowest === leader ? 0 : lagMs,
    CurrentVoters: `[${listOf(currentVoters)}]`,
    CurrentObservers: `[${listOf(observers)}]`,
  }).map(([name, value]) => `${`${name}:`.padEnd(24)}${value}`)
}

function replicaText({ replicaId, replicaDirectoryId }: Replica, { nodes }: Quorum): string {
  const endpoints = (nodes.find(({ nodeId }) => nodeId === replicaId)?.listeners ?? []).map(
    ({ name, host, port }) => `"${name}://${host.includes(':') ? `[${host}]` : host}:${port}"`,
  )
  const fields = [`"id": ${replicaId}`]
  if (replicaDirectoryId !== ZERO_UUID) fields.push(`"directoryId": "${replicaDirectoryId}"`)
  if (endpoints.length > 0) fields.push(`"endpoints": [${endpoints.join(', ')}]`)
  return `{${fields.join(', ')}}`
}

function replicationLines(
  { leader, currentVoters, observers }: Quorum,
  isRelative: boolean,
  hasDirectories: boolean,
): string[] {
  const now = Date.now()
  const time = (ms: number): string => (isRelative && ms >= 0 ? `${now - ms} ms ago` : `${ms}`)
  const rowOf = (replica: Replica, status: string): string[] => [
    `${replica.replicaId}`,
    replica.replicaDirectoryId,
    `${replica.logEndOffset}`,
    `${leader.logEndOffset - replica.logEndOffset}`,
    time(replica.lastFetchTimestamp),
    time(replica.lastCaughtUpTimestamp),
    status,
  ]
  const rows = [
    HEADS,
    rowOf(leader, 'Leader'),
    ...currentVoters.filter((it) => it !== leader).map((it) => rowOf(it, 'Follower')),
    ...observers.map((it) => rowOf(it, 'Observer')),
  ].map((row) => (hasDirectories ? row : row.toSpliced(1, 1)))
  const widthOf = (at: number): number => Math.max(...rows.map((row) => row[at]?.length ?? 0))
  return rows.map((row) => row.map((cell, at) => `${cell.padEnd(widthOf(at))}\t`).join(''))
}
