// The world as one fault sees it. Each fate that the fault chooses carries its number, so that whoever waits for that
// fate can stop when the fault is healed.
import type { Hook } from './hook.ts'
import type { World } from './world.ts'

/** The world for the fault with this number. */
export function markedWorld(world: World, fault: number): World {
  const marked = <Case, Fate extends object>(hook: Hook<Case, Fate>): Hook<Case, Fate> => ({
    add: (rule) =>
      hook.add((it) => {
        const fate = rule(it)
        return fate && { ...fate, fault }
      }),
  })
  const { network, disks, calls, processes, registryRequests } = world
  return overridden(world, {
    network: overridden(network, {
      attempts: marked(network.attempts),
      segments: marked(network.segments),
      peerMessages: marked(network.peerMessages),
    }),
    disks: overridden(disks, { calls: marked(disks.calls) }),
    calls: { requests: marked(calls.requests) },
    processes: overridden(processes, {
      occupy: (broker, ms) => processes.occupy(broker, ms, fault),
    }),
    ...(registryRequests && { registryRequests: marked(registryRequests) }),
  })
}

/** Unlike a spread, this keeps the methods and getters of a class. */
function overridden<Part extends object>(part: Part, members: Partial<Part>): Part {
  return new Proxy(part, {
    get(target, name) {
      const member: unknown = Reflect.get(Object.hasOwn(members, name) ? members : target, name)
      return typeof member === 'function' ? member.bind(target) : member
    },
  })
}
