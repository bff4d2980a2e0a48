// Keeps new partitions off a broker, by cordoning all of its directories (KIP-1066; Apache Kafka has it since 4.3).

import { setTimeout as pause } from 'node:timers/promises'
import {
  ActorlogError,
  type Admin,
  type BrokerDescription,
  type CallOptions,
} from '@actorlog/client'

const SETTING = 'cordoned.log.dirs'
const LOOK_MS = 50
/** The controller learns of a cordon with the broker's next heartbeat, by default within 2 s. */
const HEARTBEAT_MS_MAX = 5_000

/** A running broker. */
export interface CordonedBroker extends BrokerDescription {
  /** Undefined if it does not know the setting. */
  readonly isCordoned: boolean | undefined
}

/** The running brokers, and whether each gets new partitions. */
export async function runningBrokers(admin: Admin, call: CallOptions): Promise<CordonedBroker[]> {
  const { brokers } = await admin.describeCluster(call)
  const described = brokers.map(async (broker) => {
    const settings = await admin.describeConfigs({ type: 'broker', name: String(broker.id) }, call)
    const setting = settings.find(({ name }) => name === SETTING)
    return { ...broker, isCordoned: setting && setting.value === '*' }
  })
  return await Promise.all(described)
}

/** Sets or lifts the cordon of a running broker; false if its cluster cannot cordon. */
export async function setCordon(
  admin: Admin,
  { id, isCordoned: before }: CordonedBroker,
  isCordoned: boolean,
  call: CallOptions,
): Promise<boolean> {
  if (before === undefined) return false
  if (before === isCordoned) return true
  const change = isCordoned
    ? ({ name: SETTING, operation: 'set', value: '*' } as const)
    : ({ name: SETTING, operation: 'delete' } as const)
  try {
    await admin.alterConfigs({ type: 'broker', name: String(id) }, [change], call)
    return true
  } catch (error) {
    // The brokers know the setting, but the metadata was not upgraded yet.
    if (error instanceof ActorlogError && /metadata\.version/.test(error.message)) return false
    throw error
  }
}

/**
 * Waits until the controller places replicas on exactly `open` brokers. No request shows that, so it is asked whether
 * it could create a topic with so many replicas, and with one more. Fenced brokers count there too: hence the limit.
 */
export async function awaitOpenBrokers(
  admin: Admin,
  open: number,
  call: CallOptions,
): Promise<void> {
  const canPlace = (replicas: number): Promise<boolean> =>
    admin
      .createTopics(
        { name: 'actorlog-placement-check', partitions: 1, replicas },
        { ...call, validateOnly: true },
      )
      .then(
        () => true,
        () => false,
      )
  for (const endsAt = performance.now() + HEARTBEAT_MS_MAX; performance.now() < endsAt;) {
    if ((await canPlace(open)) && !(await canPlace(open + 1))) return
    call.signal?.throwIfAborted()
    await pause(LOOK_MS)
  }
}
