// Implements the Admin interface: gives each call its deadline; the calls themselves are in the files beside this one.

import type { DateOrInstant } from '@actorlog/io-interfaces'
import { apiKeyOf, errorCodes } from '@actorlog/protocol'
import type { PartitionPosition, TopicPartition } from '../consumer/consumer.ts'
import type { CallOptions } from '../duration.ts'
import type { AnyTopic } from '../topic.ts'
import type { Cluster } from '../wire/cluster.ts'
import { refused } from '../wire/refused.ts'
import type {
  Admin,
  ApiVersionRange,
  ChangeVisibility,
  ClusterDescription,
  ConfigChange,
  ConfigDescription,
  ConfigResource,
  CreatedTopic,
  DescribeGroupsOptions,
  ElectedPartition,
  FeatureDescription,
  GroupDescription,
  GroupListing,
  GroupPosition,
  ListedOffset,
  LogDirectory,
  LogStart,
  MetadataChange,
  NewTopic,
  PartialOptions,
  PartitionReassignment,
  PartitionTarget,
  QuorumDescription,
  RecordDeletion,
  RecordRange,
  RecordTotal,
  ReplicaMove,
  TopicDescription,
  TopicListing,
  TopicRecordCount,
  TransactionStates,
} from './admin.ts'
import {
  expectChanges,
  expectDeletions,
  expectEntries,
  expectFields,
  expectGiven,
  expectNames,
  expectPartitions,
  expectPositions,
  expectTargets,
  invalid,
} from './arguments.ts'
import { type Calls, callsFor, destructiveCalls } from './calls.ts'
import { awaitChange } from './change-visibility.ts'
import { alterConfigs, describeConfigs } from './config-calls.ts'
import { describeDirectories, moveReplicas } from './directory-calls.ts'
import { describeFeatures, upgradeFeatures } from './feature-calls.ts'
import {
  alterGroupOffsets,
  deleteGroup,
  deleteGroupOffsets,
  listGroups,
  removeGroupMembers,
} from './group-calls.ts'
import { describeGroupEpochs } from './group-epochs.ts'
import { describeGroups } from './group-lag.ts'
import { expectHanging } from './hanging-transactions.ts'
import { KafkaSecurityAdmin } from './kafka-security-admin.ts'
import { listOffsets } from './offset-calls.ts'
import { findOutages } from './outages.ts'
import { listReassignments, reassignPartitions } from './partition-calls.ts'
import { describeQuorum, electLeaders } from './quorum-calls.ts'
import { deleteRecords } from './record-calls.ts'
import { alterShareGroupOffsets, deleteShareGroupOffsets } from './share-group-calls.ts'
import {
  createPartitions,
  createTopics,
  deleteTopics,
  describeTopics,
  listTopics,
} from './topic-calls.ts'
import { countFinished, countRanges, countTopics } from './topic-counts.ts'
import type {
  ProducerDescription,
  TransactionDescription,
  TransactionFilter,
  TransactionListing,
} from './transaction-admin.ts'
import {
  abortById,
  describeProducers,
  describeTransaction,
  endInPartition,
  listTransactions,
} from './transaction-calls.ts'
import { transactionStates } from './transaction-states.ts'

/** An admin over a cluster. */
export class KafkaAdmin extends KafkaSecurityAdmin implements Admin {
  readonly #cluster: Cluster

  constructor(cluster: Cluster) {
    super(cluster)
    this.#cluster = cluster
  }

  async createTopics(
    topics: AnyTopic | NewTopic | readonly (AnyTopic | NewTopic)[],
    options: Parameters<Admin['createTopics']>[1] = {},
  ): Promise<CreatedTopic[]> {
    return await createTopics(
      this.#calls(options, { ifNotExists: true, validateOnly: true, withConfig: true }),
      [topics].flat(),
      options,
    )
  }

  async deleteTopics(names: readonly string[], options: CallOptions = {}): Promise<void> {
    expectNames('deleteTopics', listOf(names))
    return await deleteTopics(this.#destructive('deleteTopics', options), listOf(names))
  }

  async createPartitions(
    topic: string,
    count: number,
    options: Parameters<Admin['createPartitions']>[2] = {},
  ): Promise<void> {
    expectGiven('createPartitions', { topic, count })
    const calls = this.#destructive('createPartitions', options, { assignment: true })
    return await createPartitions(calls, topic, count, options.assignment)
  }

  async listTopics(
    options: CallOptions & { readonly internal?: boolean } = {},
  ): Promise<TopicListing[]> {
    return await listTopics(this.#calls(options, { internal: true }), options.internal ?? false)
  }

  async describeTopics(
    names: readonly string[],
    options: PartialOptions & { readonly offsets?: boolean } = {},
  ): Promise<TopicDescription[]> {
    expectNames('describeTopics', listOf(names))
    const calls = this.#calls(options, { offsets: true, onUnavailable: true })
    return await calls.deadline.race(() =>
      describeTopics(calls, listOf(names), options.offsets ?? true),
    )
  }

  async countRecords(
    topics: readonly string[],
    options: PartialOptions = {},
  ): Promise<TopicRecordCount[]> {
    expectNames('countRecords', listOf(topics))
    return await countTopics(this.#calls(options, { onUnavailable: true }), listOf(topics))
  }

  async countRanges(
    ranges: readonly RecordRange[],
    options: CallOptions = {},
  ): Promise<RecordTotal[]> {
    expectEntries('countRanges', ranges, ['topic', 'partition', 'from', 'to'])
    return await countRanges(this.#calls(options), ranges)
  }

  async countFinished(
    group: string,
    ranges: readonly RecordRange[],
    options: CallOptions = {},
  ): Promise<RecordTotal[]> {
    expectNames('countFinished', [group])
    expectEntries('countFinished', ranges, ['topic', 'partition', 'from', 'to'])
    return await countFinished(this.#calls(options), group, ranges)
  }

  async transactionStates(
    position: PartitionPosition,
    options: CallOptions = {},
  ): Promise<TransactionStates> {
    expectFields('transactionStates', position, ['topic', 'partition', 'offset'])
    return await transactionStates(this.#calls(options), position)
  }

  async describeCluster(options: CallOptions = {}): Promise<ClusterDescription> {
    await this.#calls(options).refresh()
    const { clusterId, controllerId, brokers } = this.#cluster.view
    return { clusterId, controllerId, brokers: [...brokers].sort((a, b) => a.id - b.id) }
  }

  async describeConfigs(
    resource: ConfigResource,
    options: CallOptions & { readonly synonyms?: boolean } = {},
  ): Promise<ConfigDescription[]> {
    expectFields('describeConfigs', resource, ['type', 'name'])
    const calls = this.#calls(options, { synonyms: true })
    return await describeConfigs(calls, resource, null, options.synonyms)
  }

  async alterConfigs(
    resource: ConfigResource,
    changes: readonly ConfigChange[],
    options: CallOptions & { readonly validateOnly?: boolean } = {},
  ): Promise<void> {
    expectChanges(resource, changes)
    return await alterConfigs(
      this.#destructive('alterConfigs', options, { validateOnly: true }),
      resource,
      changes.map((change) => ({ ...change, operation: change.operation ?? 'set' })),
      options.validateOnly ?? false,
    )
  }

  async awaitChange(change: MetadataChange, options: CallOptions = {}): Promise<ChangeVisibility> {
    expectFields('awaitChange', change, ['type'])
    return await awaitChange(this.#calls(options), change)
  }

  async listGroups(options: PartialOptions = {}): Promise<GroupListing[]> {
    return await listGroups(this.#calls(options, { onUnavailable: true }))
  }

  async describeGroups(
    groups: readonly string[],
    options: DescribeGroupsOptions = {},
  ): Promise<GroupDescription[]> {
    expectNames('describeGroups', listOf(groups))
    const calls = this.#calls(options, {
      lag: true,
      allPartitions: true,
      onError: true,
      onUnavailable: true,
    })
    if (!['records', 'offsets', undefined].includes(options.lag))
      throw invalid("describeGroups: lag is 'records' or 'offsets'", options.lag)
    return await describeGroups(calls, listOf(groups), options)
  }

  async alterGroupOffsets(
    group: string,
    offsets: readonly GroupPosition[],
    options: CallOptions = {},
  ): Promise<void> {
    expectPositions('alterGroupOffsets', group, offsets)
    return await alterGroupOffsets(this.#destructive('alterGroupOffsets', options), group, offsets)
  }

  async alterShareGroupOffsets(
    group: string,
    offsets: readonly GroupPosition[],
    options: CallOptions = {},
  ): Promise<void> {
    expectPositions('alterShareGroupOffsets', group, offsets)
    return await alterShareGroupOffsets(
      this.#destructive('alterShareGroupOffsets', options),
      group,
      offsets,
    )
  }

  async deleteShareGroupOffsets(
    group: string,
    topics: readonly string[],
    options: CallOptions = {},
  ): Promise<void> {
    expectNames('deleteShareGroupOffsets', [group, ...listOf(topics)])
    return await deleteShareGroupOffsets(
      this.#destructive('deleteShareGroupOffsets', options),
      group,
      listOf(topics),
    )
  }

  async removeGroupMembers(group: string, options: CallOptions = {}): Promise<void> {
    expectNames('removeGroupMembers', [group])
    await removeGroupMembers(this.#destructive('removeGroupMembers', options), group)
  }

  async deleteGroupOffsets(
    group: string,
    partitions: readonly TopicPartition[],
    options: CallOptions = {},
  ): Promise<void> {
    expectNames('deleteGroupOffsets', [group])
    expectPartitions('deleteGroupOffsets', partitions)
    return await deleteGroupOffsets(
      this.#destructive('deleteGroupOffsets', options),
      group,
      partitions,
    )
  }

  async describeFeatures(options: CallOptions = {}): Promise<FeatureDescription[]> {
    return await describeFeatures(this.#calls(options))
  }

  async upgradeFeatures(
    levels: Readonly<Record<string, number>>,
    options: CallOptions & { readonly validateOnly?: boolean } = {},
  ): Promise<void> {
    expectGiven('upgradeFeatures', { levels })
    expectGiven('upgradeFeatures', levels)
    const calls = this.#destructive('upgradeFeatures', options, { validateOnly: true })
    return await upgradeFeatures(calls, levels, options.validateOnly === true)
  }

  async deleteGroups(groups: readonly string[], options: CallOptions = {}): Promise<void> {
    expectNames('deleteGroups', listOf(groups))
    const calls = this.#destructive('deleteGroups', options)
    for (const group of listOf(groups)) await deleteGroup(calls, group)
  }

  async listOffsets(
    partitions: readonly TopicPartition[],
    at: 'earliest' | 'latest' | DateOrInstant | { readonly last: number },
    options: NonNullable<Parameters<Admin['listOffsets']>[2]> = {},
  ): Promise<ListedOffset[]> {
    expectEntries('listOffsets', partitions, ['topic', 'partition'])
    const ownNames = { isolation: true, confirmLeaders: true, onUnavailable: true } as const
    return await listOffsets(this.#calls(options, ownNames), partitions, at, options)
  }

  async describeGroupEpochs(
    group: Parameters<Admin['describeGroupEpochs']>[0],
  ): ReturnType<Admin['describeGroupEpochs']> {
    expectFields('describeGroupEpochs', group, ['group'])
    return await describeGroupEpochs(this.#calls({}), group)
  }

  async findOutages(options: CallOptions = {}): ReturnType<Admin['findOutages']> {
    return await findOutages(this.#calls(options))
  }

  async deleteRecords(
    deletions: readonly RecordDeletion[],
    options: CallOptions = {},
  ): Promise<LogStart[]> {
    expectDeletions(deletions)
    return await deleteRecords(this.#destructive('deleteRecords', options), deletions)
  }

  async reassignPartitions(
    targets: readonly PartitionTarget[],
    options: CallOptions = {},
  ): Promise<void> {
    expectTargets(targets)
    return await reassignPartitions(this.#destructive('reassignPartitions', options), targets)
  }

  async listReassignments(options: CallOptions = {}): Promise<PartitionReassignment[]> {
    return await listReassignments(this.#calls(options))
  }

  async describeDirectories(broker: number, options: CallOptions = {}): Promise<LogDirectory[]> {
    expectGiven('describeDirectories', { broker })
    return await describeDirectories(this.#calls(options), broker)
  }

  async moveReplicas(
    broker: number,
    moves: readonly ReplicaMove[],
    options: CallOptions = {},
  ): Promise<void> {
    expectGiven('moveReplicas', { broker })
    expectPartitions('moveReplicas', moves)
    expectNames(
      'moveReplicas',
      moves.map(({ path }) => path),
    )
    return await moveReplicas(this.#destructive('moveReplicas', options), broker, moves)
  }

  async describeQuorum(options: CallOptions = {}): Promise<QuorumDescription> {
    return await describeQuorum(this.#calls(options))
  }

  async electLeaders(
    kind: 'preferred' | 'unclean',
    partitions?: readonly TopicPartition[],
    options: CallOptions = {},
  ): Promise<ElectedPartition[]> {
    if (kind !== 'preferred' && kind !== 'unclean')
      throw invalid("electLeaders: the kind is 'preferred' or 'unclean'", kind)
    if (partitions !== undefined) expectPartitions('electLeaders', partitions)
    return await electLeaders(this.#destructive('electLeaders', options), kind, partitions)
  }

  async listTransactions(
    options: PartialOptions & TransactionFilter = {},
  ): Promise<TransactionListing[]> {
    const calls = this.#calls(options, {
      states: true,
      olderThan: true,
      pattern: true,
      onUnavailable: true,
    })
    return await listTransactions(calls, options)
  }

  async describeTransactions(
    transactionalIds: readonly string[],
    options: CallOptions = {},
  ): Promise<TransactionDescription[]> {
    expectNames('describeTransactions', listOf(transactionalIds))
    const calls = this.#calls(options)
    return await Promise.all(listOf(transactionalIds).map((id) => describeTransaction(calls, id)))
  }

  async describeProducers(
    partitions: readonly TopicPartition[],
    options: CallOptions = {},
  ): Promise<ProducerDescription[]> {
    expectEntries('describeProducers', partitions, ['topic', 'partition'])
    return await describeProducers(this.#calls(options), partitions)
  }

  async abortTransaction(
    transaction: string | (TopicPartition & { readonly startOffset: bigint }),
    options: CallOptions & { readonly force?: boolean } = {},
  ): Promise<void> {
    if (typeof transaction !== 'string')
      expectFields('abortTransaction', transaction, ['topic', 'partition', 'startOffset'])
    const calls = this.#destructive('abortTransaction', options, { force: true })
    if (typeof transaction === 'string') return await abortById(calls, transaction)
    if (options.force !== true) await expectHanging(calls, transaction)
    await endInPartition(calls, transaction, 'abort')
  }

  async commitTransaction(
    transaction: TopicPartition & { readonly startOffset: bigint },
    options: CallOptions & { readonly force?: boolean } = {},
  ): Promise<void> {
    expectFields('commitTransaction', transaction, ['topic', 'partition', 'startOffset'])
    const calls = this.#destructive('commitTransaction', options, { force: true })
    if (options.force !== true) await expectHanging(calls, transaction)
    await endInPartition(calls, transaction, 'commit')
  }

  async apiVersions(broker?: number, options: CallOptions = {}): Promise<ApiVersionRange[]> {
    const { deadline } = this.#calls(options)
    const link = broker === undefined ? this.#cluster.anyLink() : this.#cluster.link(broker)
    if (link === undefined)
      throw refused(errorCodes.BROKER_NOT_AVAILABLE, {}, `broker ${broker} is not available`)
    const { versions } = await deadline.race(() => link.connection())
    return [...versions]
      .map(([apiKey, [minVersion, maxVersion]]) => ({
        apiKey,
        name: apiKeyOf(apiKey)?.name ?? `Unknown${apiKey}`,
        minVersion,
        maxVersion,
      }))
      .sort((a, b) => a.apiKey - b.apiKey)
  }

  #destructive(
    name: string,
    options: CallOptions,
    ownNames?: Readonly<Record<string, true>>,
  ): Calls {
    return destructiveCalls(name, this.#cluster, options, ownNames)
  }

  #calls(options: CallOptions, ownNames?: Readonly<Record<string, true>>): Calls {
    return callsFor(this.#cluster, options, ownNames)
  }
}

/** One name given as a string would be taken for a list of its characters. */
function listOf(names: readonly string[]): readonly string[] {
  // Not `flat`, which is slow for thousands of names.
  return ([] as string[]).concat(names)
}
