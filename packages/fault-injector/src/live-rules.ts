// The rules of a live cluster's faults. They answer the questions of the brokers' hooks, and arm a hook only while it
// has a rule.

import type { Answers, ClusterHooks, PlainCallFate } from '@actorlog/broker'
import {
  type Attempt,
  type AttemptFate,
  type Call,
  type CallFate,
  callOf,
  type DiskCall,
  type DiskFate,
  filePlace,
  type Hook,
  type Link,
  type MessageFate,
  type PeerMessage,
  type Removal,
  type Rule,
  Rules,
  type Segment,
  type SegmentFate,
} from '@actorlog/chaos/world'
import { askedIn } from '@actorlog/fault-effects'
import { CLIENTS_PARTY } from './aim.ts'

/** The client id of the requests that faults make themselves; faults of requests spare them. */
export const OWN_CLIENT_ID = 'actorlog-chaos'

/** Changes that wait for their response; beyond it the oldest are dropped. */
const CHANGES_MAX = 10_000

type Change = Extract<CallFate, { readonly change: unknown }>
type Shift = (timestamp: number, nowMs: number) => number

/** What the rules need of their world. */
export interface RuleParts {
  readonly hooks: ClusterHooks
  nowMs(): number
  /** A rule that may have held something back is gone. */
  released(): void
  occupy(broker: number, ms: number, fault: number | undefined): void
}

class ArmingRules<Case, Fate> extends Rules<Case, Fate> {
  readonly #arm: (isArmed: boolean) => void

  constructor(arm: (isArmed: boolean) => void, removed?: () => void) {
    super(() => {
      arm(!this.isEmpty)
      removed?.()
    })
    this.#arm = arm
  }

  override add(rule: Rule<Case, Fate>): Removal {
    this.#arm(true)
    return super.add(rule)
  }
}

/** All hooks of one cluster. */
export class LiveRules {
  readonly attempts: Hook<Attempt, AttemptFate>
  readonly segments: Hook<Segment, SegmentFate>
  readonly messages: Hook<PeerMessage, MessageFate>
  readonly calls: Hook<Call, CallFate>
  readonly disk: Hook<DiskCall, DiskFate>
  /** The broker of each open connection, while the hook for connections is armed. */
  readonly connections: Map<number, number> = new Map()
  readonly #hooks: ClusterHooks
  readonly #bends = new Set<{ readonly party: string; readonly shift: Shift }>()
  readonly #changes = new Map<number, Change>()
  readonly #ordinals = new Map<number, number>()
  #changesMade = 0

  constructor({ hooks, nowMs, released, occupy }: RuleParts) {
    this.#hooks = hooks
    const attempts = new ArmingRules<Attempt, AttemptFate>(
      (is) => hooks.arm('attempts', is),
      released,
    )
    const segments = new ArmingRules<Segment, SegmentFate>(
      (is) => hooks.arm('segments', is),
      released,
    )
    const messages = new ArmingRules<PeerMessage, MessageFate>((is) => hooks.arm('messages', is))
    const calls = new ArmingRules<Call, CallFate>((is) => hooks.arm('calls', is))
    const disk = new ArmingRules<DiskCall, DiskFate>((is) => hooks.arm('disk', is))
    this.attempts = attempts
    this.segments = segments
    this.messages = messages
    this.calls = calls
    this.disk = disk
    const answers: Answers = {
      attempt: (_, broker) => attempts.fateOf({ link: clientLink(broker, true) }),
      segment: ({ isInbound, ...segment }, broker) =>
        segments.fateOf({ ...segment, link: clientLink(broker, isInbound) }),
      message: ({ to, isReply, ...message }, broker) => {
        const link: Link = { from: `broker-${broker}`, to, plane: 'peer' }
        return messages.fateOf({ ...message, link, direction: isReply ? 'answer' : 'request' })
      },
      call: (frame, broker) => this.#call(calls, frame, broker),
      change: ({ change, value }) => this.#change(change, value),
      disk: (call, broker) => {
        const path = call.path.replaceAll('\\', '/')
        return disk.fateOf({ ...call, broker, ...filePlace(path) })
      },
      clock: (timestamp, broker) => {
        const own = [...this.#bends].filter(({ party }) => party === `broker-${broker}`)
        return Math.round(own.reduce((bent, { shift }) => shift(bent, nowMs()), timestamp))
      },
      occupy: ({ ms, fault }, broker) => void occupy(broker, ms, fault),
      opened: (connections, broker) => {
        for (const connection of connections) this.connections.set(connection, broker)
      },
      closed: (connection) => void this.connections.delete(connection),
    }
    hooks.open(answers)
  }

  bend(party: string, shift: Shift): Removal {
    const bend = { party, shift }
    this.#bends.add(bend)
    this.#hooks.arm('clock', true)
    return () => {
      this.#bends.delete(bend)
      this.#hooks.arm('clock', this.#bends.size > 0)
    }
  }

  #call(
    rules: Rules<Call, CallFate>,
    frame: Uint8Array,
    broker: number,
  ): PlainCallFate | undefined {
    const asked = askedIn(frame)
    if (asked === undefined || asked.clientId?.() === OWN_CLIENT_ID) return undefined
    const ordinal = (this.#ordinals.get(asked.apiKey) ?? 0) + 1
    this.#ordinals.set(asked.apiKey, ordinal)
    const fate = rules.fateOf(callOf(asked, { broker, from: CLIENTS_PARTY, ordinal }))
    if (fate === undefined || !('change' in fate)) return fate
    this.#changes.set(++this.#changesMade, fate)
    this.#changes.delete(this.#changesMade - CHANGES_MAX)
    return { type: fate.type, change: this.#changesMade }
  }

  #change(number: number, value: unknown): unknown {
    const fate = this.#changes.get(number)
    this.#changes.delete(number)
    try {
      if (fate?.type === 'alter') return fate.change(value)
      return value instanceof Uint8Array ? fate?.change(value) : undefined
    } catch {
      // As in the simulator, a response that the change does not fit stays as it is.
      return undefined
    }
  }
}

/** The link between all clients and a broker. */
export function clientLink(broker: number, isInbound: boolean): Link {
  const own = `broker-${broker}`
  const [from, to] = isInbound ? [CLIENTS_PARTY, own] : [own, CLIENTS_PARTY]
  return { from, to, plane: 'client' }
}
