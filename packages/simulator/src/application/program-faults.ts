// The faults of the user's programs: crashes and pauses, each at one of their requests, and rebalances of their groups.
import {
  AIM_WAIT_MS,
  type ApplicationHistory,
  aimClause,
  defaultAim,
} from '@actorlog/chaos/application'
import type { BegunFault } from '@actorlog/chaos/faults'
import {
  type Aim,
  FEED_WORKLOAD,
  type Plan,
  type PlannedFault,
  PROGRAM_WORKLOAD,
} from '@actorlog/chaos/plan'
import type { Removal } from '@actorlog/chaos/world'
import type { HostedProgram } from '../hosted/program.ts'
import type { SimWorld } from '../world/sim-world.ts'
import { rebalance } from './group-members.ts'

const CRASH = 'U01'
const PAUSE = 'U02'
const STORM = 'L11'

/** The faults of one run that act on its programs. */
export class ProgramFaults {
  readonly #world: SimWorld
  readonly #history: ApplicationHistory
  readonly #programs: readonly HostedProgram[]
  readonly #plan: Plan
  readonly #waiting = new Set<Removal>()
  #unaimed = 0

  constructor(
    world: SimWorld,
    history: ApplicationHistory,
    programs: readonly HostedProgram[],
    plan: Plan,
  ) {
    this.#plan = plan
    this.#world = world
    this.#history = history
    this.#programs = programs
  }

  /** Whether a fault acts on a program. */
  takes({ kind, target }: PlannedFault): boolean {
    // Beside built-in workloads it keeps its meaning for their members.
    if (kind === STORM)
      return (
        this.#programs.length > 0 &&
        this.#plan.workloads.every((each) => [PROGRAM_WORKLOAD, FEED_WORKLOAD].includes(each.kind))
      )
    const isForAny = !('client' in target) || target.client === 'any'
    return (kind === CRASH || kind === PAUSE) && isForAny && this.#programs.length > 0
  }

  /** Begins a fault if it is one of these; returns whether it is. */
  begin(fault: PlannedFault, begun: Pick<BegunFault<unknown>, 'fired' | 'random'>): boolean {
    if (!this.takes(fault)) return false
    const { when, after } = fault
    const act = (aim: Aim | undefined): void => this.#act(fault, begun, aim)
    if (fault.kind === STORM) this.#rebalances(fault, begun.fired, fault.forMs ?? 0)
    else if (after !== undefined) this.#wait(fault, after, undefined, act)
    else if ('atMs' in when) {
      // A fault that named no moment acts before healing, aimed or not.
      const msMax = Math.max(0, Math.min(AIM_WAIT_MS, this.#plan.troubleMs - when.atMs - 1))
      this.#wait(fault, defaultAim(this.#history, this.#unaimed++), msMax, act)
    } else act(undefined)
    return true
  }

  /** Faults that still wait for their request never fire. */
  heal(): void {
    for (const cancel of [...this.#waiting]) cancel()
  }

  #rebalances(fault: PlannedFault, fired: (where: string) => void, leftMs: number): void {
    const history = this.#history
    const topics = [...new Set(history.reads.map(({ topic }) => topic))]
    for (const [group, member] of new Map(
      [...history.members.values()].map((it) => [it.group, it]),
    )) {
      history.note({
        type: 'fault',
        text: `rebalance-storm: a member joins and leaves group ${group}`,
      })
      rebalance(this.#world.clients.open(), member, topics, () => fired(`group ${group}`))
    }
    const gapMs = Number(fault.params['gapMs'])
    if (gapMs >= leftMs) return
    const cancel = this.#world.later(gapMs, () => {
      this.#waiting.delete(cancel)
      this.#rebalances(fault, fired, leftMs - gapMs)
    })
    this.#waiting.add(cancel)
  }

  #wait(
    { kind }: PlannedFault,
    aim: Aim | undefined,
    msMax: number | undefined,
    act: (aim?: Aim) => void,
  ): void {
    if (aim === undefined) return act()
    const cancel = (): void => {
      unsubscribe()
      cancelTimer?.()
      this.#waiting.delete(cancel)
    }
    const unsubscribe = this.#history.onAim((reached) => {
      if (reached !== aim) return
      cancel()
      if (kind === CRASH && aim === 'processing') this.#history.withholdCommit()
      // Deferred, so that the broker gets any other request.
      this.#world.later(0, () => act(aim))
    })
    const timedOut = (): void => {
      cancel()
      act()
    }
    const cancelTimer = msMax === undefined ? undefined : this.#world.later(msMax, timedOut)
    this.#waiting.add(cancel)
  }

  #act(
    { kind, params }: PlannedFault,
    { fired, random }: Pick<BegunFault<unknown>, 'fired' | 'random'>,
    aim: Aim | undefined,
  ): void {
    const running = this.#programs.filter(({ client }) => client !== undefined)
    const client = running[random.below(Math.max(1, running.length))]?.client
    if (client === undefined) return
    const { clients } = this.#world
    const ms = Number(params[kind === CRASH ? 'downMs' : 'ms'])
    if (!(kind === CRASH ? clients.crash(client, ms) : clients.pause(client, ms))) return
    fired(`client-${client}`)
    const lasting = `for ${(ms / 1000).toFixed(1)} s ${aimClause(aim)}`.trimEnd()
    if (kind === CRASH) this.#history.note({ type: 'crashed', text: aimClause(aim) })
    else this.#history.note({ type: 'paused', text: lasting })
  }
}
