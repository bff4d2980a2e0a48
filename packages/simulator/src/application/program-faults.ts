// Crashes and pauses of the user's programs, each just after one of their requests has reached a broker.
import {
  AIM_WAIT_MS,
  type ApplicationHistory,
  aimClause,
  defaultAim,
} from '@actorlog/chaos/application'
import type { BegunFault } from '@actorlog/chaos/faults'
import type { Aim, PlannedFault } from '@actorlog/chaos/plan'
import type { Removal, World } from '@actorlog/chaos/world'
import type { HostedProgram } from '../hosted/program.ts'

const CRASH = 'U01'
const PAUSE = 'U02'

/** The faults of one run that act on its programs. */
export class ProgramFaults {
  readonly #world: World
  readonly #history: ApplicationHistory
  readonly #programs: readonly HostedProgram[]
  readonly #troubleMs: number
  readonly #waiting = new Set<Removal>()
  #unaimed = 0

  constructor(
    world: World,
    history: ApplicationHistory,
    programs: readonly HostedProgram[],
    troubleMs: number,
  ) {
    this.#troubleMs = troubleMs
    this.#world = world
    this.#history = history
    this.#programs = programs
  }

  /** Whether a fault acts on a program. */
  takes({ kind, target }: PlannedFault): boolean {
    const isForAny = !('client' in target) || target.client === 'any'
    return (kind === CRASH || kind === PAUSE) && isForAny && this.#programs.length > 0
  }

  /** Begins a fault if it is one of these; returns whether it is. */
  begin(fault: PlannedFault, begun: Pick<BegunFault<unknown>, 'fired' | 'random'>): boolean {
    if (!this.takes(fault)) return false
    const { when, after } = fault
    const act = (aim: Aim | undefined): void => this.#act(fault, begun, aim)
    if (after !== undefined) this.#wait(fault, after, undefined, act)
    else if ('atMs' in when) {
      // A fault that named no moment acts before healing, aimed or not.
      const msMax = Math.max(0, Math.min(AIM_WAIT_MS, this.#troubleMs - when.atMs - 1))
      this.#wait(fault, defaultAim(this.#history, this.#unaimed++), msMax, act)
    } else act(undefined)
    return true
  }

  /** Faults that still wait for their request never fire. */
  heal(): void {
    for (const cancel of [...this.#waiting]) cancel()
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
