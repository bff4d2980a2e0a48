// Waits until the brokers show a change. The controller responds at the commit, and each broker learns of the change
// later. No request tells how far a broker is, so each is asked for the changed state itself.

import { errorCodes } from '@actorlog/protocol'
import { metadataApi } from '@actorlog/protocol/client'
import { ActorlogError } from '../errors.ts'
import { expectNone } from '../wire/refused.ts'
import type { ChangeVisibility, ConfigDescription, MetadataChange } from './admin.ts'
import type { Calls } from './calls.ts'
import { brokerOf, describeConfigs } from './config-calls.ts'
import { showsConfigChange } from './config-comparison.ts'

const pollMs = 20
/** Once a broker shows the change, the wait for brokers that have not responded at all ends at this time. */
const silenceMs = 1000

interface Reading {
  readonly isNew: boolean
  readonly settings?: readonly ConfigDescription[]
}

/** Resolves at the call's deadline at the latest. A broker that does not respond shows nobody the old state. */
export async function awaitChange(calls: Calls, change: MetadataChange): Promise<ChangeVisibility> {
  const { cluster, deadline } = calls
  const only = change.type === 'settings' ? brokerOf(change.resource) : undefined
  const brokers = only === undefined ? cluster.view.brokers.map(({ id }) => id) : [only]
  const lagging = new Set<number>()
  const patience = calls.half(silenceMs)
  let shown: Reading | undefined
  let failure: unknown
  let isOver = false
  const poll = async (broker: number): Promise<void> => {
    while (!isOver) {
      const reading = await read(calls, broker, change)
      if (reading.isNew) {
        shown = reading
        lagging.delete(broker)
        return
      }
      lagging.add(broker)
      await deadline.wait(pollMs)
    }
  }
  const awaitResponsive = async (): Promise<void> => {
    const isShown = (): boolean => shown !== undefined && lagging.size === 0 && patience.isOver
    while (!isOver && !deadline.isOver && !isShown()) await deadline.wait(pollMs)
  }
  const keep = (error: unknown): void => {
    failure ??= error
  }
  const polls = brokers.map((broker) => poll(broker).catch(keep))
  await Promise.race([Promise.all(polls), awaitResponsive().catch(keep)])
  isOver = true
  return {
    isShown: shown !== undefined,
    settings: shown?.settings,
    lagging: brokers.filter((broker) => lagging.has(broker)),
    failure,
  }
}

async function read(calls: Calls, broker: number, change: MetadataChange): Promise<Reading> {
  if (change.type === 'settings') {
    const { resource, changes } = change
    try {
      const settings = await describeConfigs(calls, resource, null, false, broker)
      return { isNew: changes.every((it) => showsConfigChange(resource, settings, it)), settings }
    } catch (error) {
      // The broker may not even know of the topic yet.
      if (error instanceof ActorlogError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION')
        return { isNew: false }
      throw error
    }
  }
  const request = () => ({ topics: [{ name: change.topic }], allowAutoTopicCreation: false })
  const [topic] = (await calls.broker(broker, metadataApi, request)).topics
  if (topic === undefined || topic.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
    return { isNew: change.type === 'deleted' }
  if (topic.errorCode === errorCodes.LEADER_NOT_AVAILABLE) return { isNew: false }
  expectNone(topic.errorCode, { topic: change.topic })
  if (change.type === 'partitions') return { isNew: topic.partitions.length >= change.count }
  // The name may belong to an earlier topic, or to one that a producer has had created since.
  const isSame = change.id === undefined || topic.topicId === change.id
  return { isNew: change.type === 'created' ? isSame : !isSame }
}
