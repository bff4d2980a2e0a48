// The root of a dedicated controller (process.roles=controller): a voter of the quorum with its own thread and
// directory. It has no listener and no replicas; brokers reach it through its gate, clients through the brokers.
//
//   data directory ─▶ controller ─▶ gate ─▶ somebody leads, and the first metadata is committed ─▶ ready
import { uuidFromBytes } from '@actorlog/bytes'
import {
  type Actor,
  type ActorKind,
  type ActorRef,
  actorKind,
  type Context,
  type MessageOf,
  type ReplyTo,
  type Signal,
} from '@actorlog/runtime'
import { controllerKind } from '../controller/controller.ts'
import { gateKind } from '../peers/gate.ts'
import { nodeCodec } from '../protocols/codecs.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import type { NodeProtocol } from '../protocols/node-protocol.ts'
import type { ControllerReports } from '../protocols/report-protocols.ts'
import type { Rooms } from '../protocols/rooms.ts'
import { LiveView } from '../view/live-view.ts'
import { DataFolder } from './data-folder.ts'
import { EventLog } from './event-log.ts'
import type { NodeProps } from './node-props.ts'
import { nodeStatus } from './node-status.ts'
import { repairedLine } from './repaired-line.ts'

const RESIGN_TIMEOUT_MS = 10_000

interface Own extends NodeProtocol, ControllerReports {
  resigned(message: object): void
}

/** A controller's root: it answers the same messages as a broker's, as far as they apply. */
export class ControllerNodeActor implements Actor<Own> {
  readonly #props: NodeProps
  readonly #events = new EventLog()
  #folder: DataFolder | undefined
  #view: LiveView | undefined
  #gate: ActorRef<GateProtocol> | undefined
  #leaderId = -1
  #ready: ReplyTo<{ host: string; port: number; report: string }>[] = []
  #resign: ReplyTo<{ endOffset: number }> | undefined

  constructor(props: NodeProps) {
    this.#props = props
  }

  signal(signal: Signal<Own>, context: Context<Own>): void {
    if (signal.type === 'started') this.#start(context)
    else if (signal.type === 'askFailed') this.#leave(context)
    else if (signal.type === 'stopping') this.#folder?.release()
  }

  receive(message: MessageOf<Own>, context: Context<Own>): void {
    const view = this.#view as LiveView
    switch (message.type) {
      case 'gate':
        return context.reply(message.replyTo, {
          gate: this.#gate as ActorRef<GateProtocol>,
          controller: view.rooms.controller,
        })
      case 'peerEnding':
        return
      case 'peerChanged': {
        const { brokerId, gate } = message
        context.tell(view.rooms.controller, { type: 'peerChanged', brokerId, gate })
        return
      }
      case 'ready':
        this.#ready.push(message.replyTo)
        return this.#tellReady(context)
      case 'events':
        return this.#events.subscribe((lines) => context.reply(message.replyTo, { lines }))
      case 'status': {
        const known = { controllerId: this.#leaderId, isServing: this.#isServing, replicas: [] }
        return context.reply(message.replyTo, { status: JSON.stringify(nodeStatus(view, known)) })
      }
      // It has neither traffic nor replicas.
      case 'measure':
      case 'clientEvents':
        return context.reply(message.replyTo, { json: 'null' })
      case 'createTopics':
        return context.reply(message.replyTo, { faults: ['topics are made by a broker'] })
      case 'shutdown':
        return context.reply(message.replyTo, { endOffset: view.image.endOffset })
      case 'resign': {
        this.#resign = message.replyTo
        const options = { timeoutMs: RESIGN_TIMEOUT_MS }
        return context.ask(view.rooms.controller, { type: 'resign' }, 'resigned', options)
      }
      case 'resigned':
        return this.#leave(context)
      case 'imageChanged':
        view.show(message.image)
        return this.#tellReady(context)
      case 'metadataLogRepaired': {
        const line = repairedLine(context.timestamp)
        return this.#events.tell({ event: 'log', broker: view.brokerId, line })
      }
      case 'leaderChanged': {
        const { leaderId, epoch } = message
        this.#leaderId = leaderId ?? -1
        if (leaderId === view.brokerId) this.#events.tell({ event: 'controller', leaderId, epoch })
        return
      }
      default:
        return message satisfies never
    }
  }

  get #isServing(): boolean {
    return (this.#view as LiveView).image.endOffset > 0
  }

  #start(context: Context<Own>): void {
    const { brokerId, clusterId, voters, dataFolder, properties } = this.#props
    const { files } = context.doors
    const directoryId = uuidFromBytes(context.random.bytes(16), 0)
    const folder = new DataFolder({ files, path: dataFolder, brokerId, clusterId, directoryId })
    this.#folder = folder
    const rooms: { controller?: Rooms['controller'] } = {}
    const options = { brokerId, clusterId, listenerName: 'CONTROLLER', fixed: new Map(properties) }
    // Without rooms for records and producer ids: a dedicated controller leads no partition.
    const view = new LiveView(options, context, rooms as Rooms)
    this.#view = view
    rooms.controller = context.spawn(
      controllerKind,
      {
        nodeId: brokerId,
        clusterId,
        voters,
        isController: true,
        dataFolder,
        directoryId: folder.directoryId,
        diskNames: this.#props.diskNames,
        properties,
        timing: this.#props.timing ?? 'default',
        kafkaVersion: this.#props.kafkaVersion,
        reportTo: context.self,
      },
      { name: 'controller' },
    )
    this.#gate = context.spawn(gateKind, { view }, { name: 'gate' })
  }

  #tellReady(context: Context<Own>): void {
    if (!this.#isServing) return
    const { host } = this.#props.address
    for (const replyTo of this.#ready.splice(0)) {
      context.reply(replyTo, { host, port: 0, report: '[]' })
    }
  }

  #leave(context: Context<Own>): void {
    const { endOffset } = (this.#view as LiveView).image
    if (this.#resign !== undefined) context.reply(this.#resign, { endOffset })
    context.stop(context.self)
  }
}

export const controllerNodeKind: ActorKind<NodeProtocol, NodeProps> = actorKind<
  NodeProtocol,
  NodeProps
>({
  name: 'controller-node',
  create: (props: NodeProps) => new ControllerNodeActor(props),
  codec: nodeCodec,
  supervision: { onFailure: 'escalate' },
})
