// The plan of a program about rooms, as plain data: actors by key, trees across threads, pools with threads of their
// own, and what they send and publish to each other. `generator.ts` draws it from a seed.

/** Each message has a handler of its own, so that a dead letter names it. A program sends no further messages. */
export const MESSAGES_MAX = 120
/** The keys of the broadcast. The empty one is left out of the calls. */
export const SETS: readonly string[] = ['', 'lobby']
export const JOB_TIMEOUT_MS = 2000

/** What a parent does with the siblings of a failed child. */
export type Strategy = 'one-for-one' | 'one-for-all' | 'rest-for-one'

/** What a definition or a spawn sets. */
export interface Traits {
  readonly definition: string
  readonly strategy: Strategy
  readonly supervise: 'restart' | 'stop' | 'escalate'
  /** A further failure escalates. */
  readonly maxRestarts?: number
  readonly capacity: number
  readonly overflow: 'block' | 'reject'
  readonly idleMs?: number
}

export const USUAL: Traits = {
  definition: 'one-for-one',
  strategy: 'one-for-one',
  supervise: 'restart',
  capacity: 2,
  overflow: 'block',
}

/** An actor by key has no options but those of its definition. */
export const KEYED: Readonly<
  Record<'brief' | 'roomy' | 'fragile' | 'shedding' | 'lasting', Traits>
> = {
  brief: { ...USUAL, definition: 'brief', idleMs: 3 },
  roomy: { ...USUAL, definition: 'roomy', idleMs: 10, capacity: 1024, strategy: 'rest-for-one' },
  fragile: { ...USUAL, definition: 'fragile', idleMs: 3, supervise: 'stop' },
  shedding: { ...USUAL, definition: 'shedding', idleMs: 10, capacity: 3, overflow: 'reject' },
  lasting: { ...USUAL, definition: 'lasting', strategy: 'one-for-all' },
}

/** One actor or pool. A child has the same role in each of its spawns. */
export interface Role extends Traits {
  readonly id: string
  readonly type: 'keyed' | 'spawned' | 'child' | 'pool'
  readonly parent?: string
  readonly worker?: number | 'spread'
  /** Of a pool. */
  readonly threads?: number
  /** How many of its first starts throw. */
  readonly failingStarts: number
  /** What its hook `start` does. */
  readonly atStart: readonly Action[]
  /** What its hook `stop` sends and awaits, after `hookMs`. */
  readonly atStop: readonly Send[]
  readonly hookMs: number
}

/** `to` is the id of a role, or the key of a set. */
export interface Send {
  readonly type: 'tell' | 'ask' | 'publish'
  readonly to: string
  readonly script: Script
}

/** What a handler or the hook `start` does without waiting. */
export type Action =
  | Send
  | { readonly type: 'subscribe' | 'unsubscribe'; readonly set: string }
  | { readonly type: 'stop'; readonly to: string }
  | { readonly type: 'after' | 'every'; readonly ms: number }
  /** 'spawn' spawns the children that the actor lacks. */
  | { readonly type: 'stopSelf' | 'spawn' }

/** What the handler of a message does: its actions, a wait, and its ending. */
export interface Script {
  readonly actions: readonly Action[]
  readonly waitMs: number
  /** 'defer' waits beside further messages, 'hold' until the program releases it, and 'overrun' blocks its thread. */
  readonly ending: 'return' | 'throw' | 'exit' | 'defer' | 'hold' | 'overrun'
  readonly value: 'none' | 'plain' | 'bytes'
}

export const NOTHING: Script = { actions: [], waitMs: 0, ending: 'return', value: 'none' }

/** What the main thread does. */
export type Step =
  | Send
  | { readonly type: 'stop' | 'dispose'; readonly to: string }
  | { readonly type: 'kill'; readonly worker: number }
  | { readonly type: 'wait'; readonly ms: number }
  /** Publishes to a set while one subscriber takes nothing. */
  | {
      readonly type: 'flood'
      readonly set: string
      readonly slow: string
      readonly isAwaited: boolean
    }

/** One program in one placement. */
export interface RoomsPlan {
  readonly workers: number
  readonly roles: readonly Role[]
  /** After each round, the program waits until nothing is due. The close follows the last round without such a rest. */
  readonly rounds: readonly (readonly Step[])[]
  /** In virtual time only: how many steps of the workers precede each death. */
  readonly deaths: readonly number[]
}

/**
 * A *label* names one actor across its restarts: a role's id, with `@` and the spawn of a child, or `#` and a member.
 */
export function roleOf({ roles }: RoomsPlan, label: string): Role {
  const [id] = label.split(/[@#]/)
  const role = roles.find((each) => each.id === id)
  if (role === undefined) throw new Error(`${label} has no role.`)
  return role
}
