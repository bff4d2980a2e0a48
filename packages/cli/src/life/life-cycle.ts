// The life of a named cluster, as a pure machine. Its owner, the supervisor or `exec`, takes the steps and records the
// result in its claim. Other commands read that record, see which processes are alive, and look up their answer here.
//
//   absent ─▶ starting ─▶ running ⇄ restarting ─▶ dead
//                 └──────────┴──────────┴─▶ stopping ─▶ absent

/** `absent` and `dead` have no process. `dead` did not end by a clean stop, and a start may follow it too. */
export type State = 'absent' | 'starting' | 'running' | 'restarting' | 'stopping' | 'dead'

/** More deaths than this within `DEATHS_WITHIN_MS` end the restarts. */
const DEATHS_MAX = 5
const DEATHS_WITHIN_MS = 60_000

/** An end of the brokers' process that nobody had asked for. */
export interface Death {
  /** Wall-clock milliseconds. */
  readonly at: number
  readonly how: string
}

/** What the owner knows. */
export interface Life {
  readonly state: State
  /** How often the brokers' process was started again. */
  readonly restarts: number
  /** The recent ones, oldest first. The last one stays, however old it is. */
  readonly deaths: readonly Death[]
}

/** How the brokers' process has ended. */
export interface BrokersEnd {
  /**
   * `left`: it exited with 0, as after a stop over HTTP. `failed`: it could not start, and has said why. `unclean`: it
   * was asked to stop, and could not close all logs.
   */
  readonly outcome: 'left' | 'failed' | 'unclean' | 'crashed'
  readonly how: string
}

export type LifeEvent =
  | { readonly type: 'claimed' }
  | { readonly type: 'ready' }
  | { readonly type: 'stopAsked'; readonly now: boolean }
  /** The brokers got the request themselves, over HTTP or as a signal. */
  | { readonly type: 'brokersStopping' }
  | ({ readonly type: 'brokersEnded' } & BrokersEnd & Death)

export type LifeEffect =
  | { readonly type: 'startBrokers' }
  | { readonly type: 'stopBrokers'; readonly now: boolean }
  /** The owner has nothing left to do. `isClean`: the cluster was asked to stop. */
  | { readonly type: 'end'; readonly isClean: boolean; readonly how: string }

/** The next state, and what the owner must do after it has recorded that state. */
export interface Step {
  readonly life: Life
  readonly effects: readonly LifeEffect[]
}

export const ABSENT: Life = { state: 'absent', restarts: 0, deaths: [] }

export function hasProcesses(state: State): boolean {
  return state !== 'absent' && state !== 'dead'
}

export function step(life: Life, event: LifeEvent): Step {
  const to = (state: State, ...effects: LifeEffect[]): Step => ({
    life: { ...life, state },
    effects,
  })
  const { state } = life
  if (!hasProcesses(state)) {
    if (event.type !== 'claimed') return to(state)
    return { life: { ...ABSENT, state: 'starting' }, effects: [{ type: 'startBrokers' }] }
  }
  switch (event.type) {
    case 'claimed':
      return to(state)
    case 'ready':
      return to(state === 'stopping' ? state : 'running')
    case 'stopAsked':
      // A second request must not cut the first one's clean shutdown short.
      if (state === 'stopping' && !event.now) return to(state)
      return to('stopping', { type: 'stopBrokers', now: event.now })
    case 'brokersStopping':
      return to('stopping')
    case 'brokersEnded':
      return afterEnd(life, event)
  }
}

function afterEnd(life: Life, { outcome, at, how }: LifeEvent & { type: 'brokersEnded' }): Step {
  const isAsked = life.state === 'stopping' || outcome === 'left'
  // The command that waits for the start reports its failure, so no record of it is needed.
  if (outcome !== 'unclean' && (isAsked || life.state === 'starting')) {
    const isClean = isAsked && outcome !== 'failed'
    return { life: { ...life, state: 'absent' }, effects: [{ type: 'end', isClean, how }] }
  }
  const deaths = [...life.deaths.filter((it) => at - it.at < DEATHS_WITHIN_MS), { at, how }]
  // After an unclean shutdown the record stays too: `stop` learns of the failure from it.
  if (outcome !== 'crashed' || deaths.length > DEATHS_MAX) {
    const effects = [{ type: 'end', isClean: false, how } as const]
    return { life: { ...life, state: 'dead', deaths }, effects }
  }
  return {
    life: { state: 'restarting', restarts: life.restarts + 1, deaths },
    effects: [{ type: 'startBrokers' }],
  }
}

/** The true state. The record lags behind it when the owner is paused, and for good when the owner was killed. */
export function observed(
  recorded: State,
  alive: { readonly owner: boolean; readonly brokers: boolean },
): State {
  if (!hasProcesses(recorded)) return recorded
  if (alive.owner) return recorded === 'running' && !alive.brokers ? 'restarting' : recorded
  // Brokers shut down when they lose their supervisor.
  if (alive.brokers) return 'stopping'
  return recorded === 'stopping' ? 'absent' : 'dead'
}

/** `proceed`: do the work. `done`: it is so already. `wait`: ask again. The other two are the command's errors. */
export type Answer = 'proceed' | 'done' | 'wait' | 'taken' | 'notRunning'

export type LifeCommand =
  'start' | 'start --if-not-running' | 'stop' | 'stop --if-running' | 'purge'

export function answer(command: LifeCommand, state: State): Answer {
  const isFree = !hasProcesses(state)
  switch (command) {
    case 'start':
    case 'purge':
      return isFree ? 'proceed' : 'taken'
    case 'start --if-not-running':
      if (isFree) return 'proceed'
      return state === 'running' ? 'done' : 'wait'
    case 'stop':
      return isFree ? 'notRunning' : 'proceed'
    case 'stop --if-running':
      return isFree ? 'done' : 'proceed'
  }
}
