// Shows the connections of the user's programs to a tap, at the brokers' end and as the programs see them: outside the
// faults that change responses.
import type { WireTap } from '@actorlog/chaos-run'
import type { Peer, Sockets } from '@actorlog/io-interfaces'
import type { PartyDoor } from './parts.ts'

interface Attached {
  readonly tap: WireTap
  readonly isProgram: (peer: Peer) => boolean
  readonly slotOf: ((peer: Peer) => number | undefined) | undefined
}

/** Passes everything through unobserved, until a tap is attached. */
export class ProgramTap {
  readonly #attached: Attached[] = []

  /** Must be called before the brokers listen, once for each application. */
  attach(tap: WireTap, isProgram: Attached['isProgram'], slotOf?: Attached['slotOf']): void {
    this.#attached.push({ tap, isProgram, slotOf })
  }

  /** The sockets of a broker. */
  sockets(broker: number, sockets: PartyDoor): PartyDoor {
    return this.#attached.reduce((inner, each) => observed(broker, inner, each), sockets)
  }
}

function observed(
  broker: number,
  sockets: PartyDoor,
  { tap, isProgram, slotOf }: Attached,
): PartyDoor {
  const connect: Sockets['connect'] = (to, events) => sockets.connect(to, events)
  const listen: Sockets['listen'] = (at, plain) => {
    let slot: number | undefined
    const choosing: Sockets['listen'] = (_, tapped) =>
      sockets.listen(at, {
        ...tapped,
        accepted: (socket) => {
          slot = slotOf?.(socket.remote)
          const events = isProgram(socket.remote) ? tapped : plain
          events.accepted(socket)
        },
      })
    return tap
      .sockets(broker, { connect, listen: choosing }, undefined, () => slot)
      .listen(at, plain)
  }
  return { connect, listen, now: (event) => sockets.now(event) }
}
