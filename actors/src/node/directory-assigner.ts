// Tells the controller which directory holds a replica where the metadata says otherwise (KIP-858): it must know which
// replicas a failed directory takes down. Lives on its broker's thread, spawned by the node. Reports that a crash loses
// are made again when the logs are reopened.
import type { Uuid } from '@actorlog/bytes'
import { type ControllerRequest, knowsDirectories } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import {
  type Actor,
  type ActorKind,
  actorKind,
  type Context,
  type MessageOf,
  type Signal,
} from '@actorlog/runtime'
import type { ControllerAnswer } from '../protocols/controller-protocol.ts'
import type { PlacedDirectory } from '../protocols/data-thread-protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'

/** Replicas in one request, as in Kafka. */
const REPLICAS_MAX = 2000
const ASK_TIMEOUT_MS = 5_000
const RETRY_MS = 500
/**
 * The controller refuses while it waits for the disk with the only good replica: by then it may be back, or given up.
 */
const REFUSED_MS = 2_000

/** What the assigner understands. */
export interface DirectoryAssignerProtocol {
  placed(message: PlacedDirectory): void
}

interface Own extends DirectoryAssignerProtocol {
  assigned(message: ControllerAnswer): void
  due(message: object): void
}

/** What the actor is given by its node. */
export interface DirectoryAssignerProps {
  readonly view: Pick<BrokerView, 'brokerId' | 'brokerEpoch' | 'image' | 'rooms'>
}

/** One request at a time, with everything that is pending by then. */
export class DirectoryAssignerActor implements Actor<Own> {
  readonly #view: DirectoryAssignerProps['view']
  /** The latest directory of each replica that the controller has not confirmed. */
  readonly #waiting = new Map<string, PlacedDirectory>()
  #asked: readonly PlacedDirectory[] = []

  constructor({ view }: DirectoryAssignerProps) {
    this.#view = view
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type === 'askFailed') this.#again(context)
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    switch (message.type) {
      case 'placed':
        this.#waiting.set(`${message.topicId}-${message.index}`, message)
        // Many logs are opened in one turn: they are reported together.
        return context.atTurnEnd({ type: 'due' })
      case 'assigned':
        return this.#assigned(message, context)
      case 'due':
        return this.#ask(context)
      default:
        return message satisfies never
    }
  }

  #ask(context: Context<Own>): void {
    if (this.#asked.length > 0 || this.#waiting.size === 0) return
    // The controller refuses assignments until `metadata.version` supports them, which may take years.
    if (!knowsDirectories(this.#view.image)) return this.#again(context)
    this.#asked = [...this.#waiting.values()].slice(0, REPLICAS_MAX)
    const { brokerId, brokerEpoch, rooms } = this.#view
    const body = { brokerId, brokerEpoch, directories: byDirectory(this.#asked) }
    const request: ControllerRequest = { api: 'assignReplicasToDirs', body }
    const options = { timeoutMs: ASK_TIMEOUT_MS }
    context.ask(rooms.controller, { type: 'decide', request }, 'assigned', options)
  }

  #assigned({ errorCode, response }: ControllerAnswer, context: Context<Own>): void {
    const body = response?.api === 'assignReplicasToDirs' ? response.body : undefined
    const isDone = errorCode === errorCodes.NONE && body?.errorCode === errorCodes.NONE
    if (!isDone) return this.#again(context)
    const waits = new Set<string>()
    for (const { topicId, partitions } of body.directories.flatMap(({ topics }) => topics)) {
      for (const { partitionIndex, errorCode } of partitions) {
        const isMissed = errorCode === errorCodes.KAFKA_STORAGE_ERROR
        if (isMissed) waits.add(`${topicId}-${partitionIndex}`)
      }
    }
    // All other refusals are stale: the replica is gone, or will be opened again.
    for (const place of this.#asked) {
      const key = `${place.topicId}-${place.index}`
      if (this.#waiting.get(key) !== place) continue
      this.#waiting.delete(key)
      // Behind those that have not been sent yet: one request may not take them all.
      if (waits.has(key)) this.#waiting.set(key, place)
    }
    this.#asked = []
    if (waits.size === 0) this.#ask(context)
    else context.startTimer('retry', REFUSED_MS, { type: 'due' })
  }

  /** No controller, or one that does not know this incarnation yet. */
  #again(context: Context<Own>): void {
    this.#asked = []
    context.startTimer('retry', RETRY_MS, { type: 'due' })
  }
}

function byDirectory(places: readonly PlacedDirectory[]) {
  const directories = new Map<Uuid, Map<Uuid, { partitionIndex: number }[]>>()
  for (const { directoryId, topicId, index } of places) {
    const topics = directories.get(directoryId) ?? new Map<Uuid, { partitionIndex: number }[]>()
    directories.set(directoryId, topics)
    const partitions = topics.get(topicId) ?? []
    topics.set(topicId, partitions)
    partitions.push({ partitionIndex: index })
  }
  return [...directories].map(([id, topics]) => ({
    id,
    topics: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
  }))
}

/** One per broker. */
export const directoryAssignerKind: ActorKind<DirectoryAssignerProtocol, DirectoryAssignerProps> =
  actorKind<DirectoryAssignerProtocol, DirectoryAssignerProps>({
    name: 'directory-assigner',
    create: (props: DirectoryAssignerProps) => new DirectoryAssignerActor(props),
    // The replicas of a whole topic may be reported at once.
    mailbox: { capacity: 65_536 },
  })
