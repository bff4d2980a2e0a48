// Wraps every socket that a broker accepts, so that requests and answers can be observed as calls, and changed.

import { type Call, type CallFate, callOf, type Hook, Rules } from '@actorlog/chaos/world'
import { type Asked, CallSocket } from '@actorlog/fault-effects'
import type { ListenerEvents, Sockets } from '@actorlog/io-interfaces'
import type { MemberRequest, RepeatedRequest } from '@actorlog/simulator-checkers/checkers'
import type { Kernel } from '../world/kernel.ts'
import type { CallPart, NetworkPart, PartyDoor } from '../world/parts.ts'
import { MemberRequests } from './member-requests.ts'

/** Marks fates in the event hash. */
const NOTE_FATE = 0x4b01

type Connections = Pick<NetworkPart, 'recordOf'>

/** Creates the call hooks of a world. Without a network, the requests of members are not noted. */
export function openCalls(kernel: Kernel, network?: Connections): CallPart {
  return new SimulatedCalls(kernel, network)
}

class SimulatedCalls implements CallPart {
  readonly repeated: RepeatedRequest[] = []
  readonly #kernel: Kernel
  readonly #network: Connections | undefined
  readonly #ofMembers: MemberRequests
  readonly #rules = new Rules<Call, CallFate>()
  /** How often each API was called on any broker, by API key. */
  readonly #ordinals = new Map<number, number>()

  constructor(kernel: Kernel, network: Connections | undefined) {
    this.#kernel = kernel
    this.#network = network
    this.#ofMembers = new MemberRequests(kernel)
  }

  get ofMembers(): readonly MemberRequest[] {
    return this.#ofMembers.all
  }

  get requests(): Hook<Call, CallFate> {
    return this.#rules
  }

  door(broker: number, sockets: PartyDoor): Sockets {
    const wrapped = ({ listening, accepted, failed }: ListenerEvents): ListenerEvents => ({
      listening,
      failed,
      accepted: (socket) => {
        const record = this.#network?.recordOf(socket.remote)
        accepted(
          new CallSocket({
            socket,
            fateOf: (asked) => {
              const fate = this.#fateOf(asked, broker, socket.remote.host)
              if (fate !== undefined) record?.disturbed()
              if (record !== undefined) this.#ofMembers.arrived(asked, broker, record)
              return fate
            },
            answered: (asked, frame) => this.#ofMembers.answered(asked, frame),
            repeated: ({ apiKey }) =>
              this.repeated.push({ from: socket.remote.host, apiKey, atUs: this.#kernel.nowUs }),
            later: (ms, event, fault) => {
              const { nowUs, arrivals } = this.#kernel
              const trip = { usualUs: nowUs, atUs: nowUs + Math.round(ms * 1000), fault }
              arrivals.plan(trip, () => sockets.now(event))
            },
          }),
        )
      },
    })
    return {
      listen: (at, events) => sockets.listen(at, wrapped(events)),
      connect: (to, events) => sockets.connect(to, events),
    }
  }

  #fateOf(asked: Asked, broker: number, from: string): CallFate | undefined {
    const ordinal = this.#next(asked.apiKey)
    if (this.#rules.isEmpty) return undefined
    const fate = this.#rules.fateOf(callOf(asked, { broker, from, ordinal }))
    if (fate !== undefined) this.#kernel.note(NOTE_FATE, asked.apiKey * 65_536 + ordinal)
    // A second copy holds nothing up, and finds bugs by coming late, so healing leaves it alone.
    return fate?.type === 'twice' ? { type: 'twice', gapMs: fate.gapMs } : fate
  }

  #next(apiKey: number): number {
    const ordinal = (this.#ordinals.get(apiKey) ?? 0) + 1
    this.#ordinals.set(apiKey, ordinal)
    return ordinal
  }
}
