// The definitions of a program about rooms. They differ only in their options, and leave all work to a `Player`.
// This is a user's code: it runs unchanged on real and on virtual threads.
import {
  type ActorContext,
  type ActorDefinition,
  actor,
  type Ref,
  type ServiceDefinition,
  service,
} from '@actorlog/runtime/actors'
import { KEYED, type Strategy, type Traits, USUAL } from './plan.ts'
import { type Cast, type Origin, Player } from './player.ts'
import { type Arguments, type Contact, MESSAGES, StageService } from './sending.ts'

type Definition = ActorDefinition<unknown, Origin | undefined>

/** By the context of their instances, since the members of a pool whose threads end may have no state. */
const players = new WeakMap<object, Player>()

function playerOf(context: object): Player {
  const player = players.get(context)
  if (player === undefined) throw new Error('A handler runs before the hook start.')
  return player
}

/** The main program's function that hears of each child. As a value, it keeps the desk on the main thread. */
export const Meeting: ServiceDefinition<(child: Contact) => void> = service('meeting', {
  open: () => () => {},
})

export const desk: ActorDefinition = actor('desk', {
  module: import.meta.url,
  services: [Meeting],
  on: {
    meet(_, child: Contact) {
      this.service(Meeting)(child)
    },
  },
})

function handlerOf(id: number) {
  return function (this: ActorContext, _: unknown, ...args: Arguments): unknown {
    return playerOf(this).take(id, ...args)
  }
}

const HANDLERS = {
  ...Object.fromEntries(MESSAGES.map((name, id) => [name, handlerOf(id)])),
  timerFired(this: ActorContext): void {
    playerOf(this).timerFired()
  },
  tick(): void {},
}

function define(traits: Traits, hasState = true): Definition {
  const { definition, strategy, supervise, capacity, overflow, idleMs } = traits
  return actor(definition, {
    module: import.meta.url,
    services: [StageService],
    strategy,
    supervise,
    mailbox: { capacity, overflow },
    ...(idleMs !== undefined && { idleTimeout: idleMs }),
    ...(hasState && { state: (origin: Origin | undefined) => ({ origin }) }),
    start(state: { origin: Origin | undefined } | undefined) {
      const player = new Player(this, CAST, state?.origin)
      players.set(this, player)
      player.start()
    },
    stop() {
      return playerOf(this).stop()
    },
    terminated(_, ref: Ref) {
      playerOf(this).terminated(ref)
    },
    on: HANDLERS,
  })
}

function withStrategy(strategy: Strategy): Definition {
  return define({ ...USUAL, definition: strategy, strategy })
}

export const brief: Definition = define(KEYED.brief)
export const roomy: Definition = define(KEYED.roomy)
export const fragile: Definition = define(KEYED.fragile)
export const shedding: Definition = define(KEYED.shedding)
export const lasting: Definition = define(KEYED.lasting)
export const oneForOne: Definition = withStrategy('one-for-one')
export const oneForAll: Definition = withStrategy('one-for-all')
export const restForOne: Definition = withStrategy('rest-for-one')
export const member: Definition = define({ ...USUAL, definition: 'member' }, false)

const ALL = [brief, roomy, fragile, shedding, lasting, oneForOne, oneForAll, restForOne, member]

export const CAST: Cast = {
  desk,
  byName: Object.fromEntries(ALL.map((definition) => [definition.name, definition])),
}
