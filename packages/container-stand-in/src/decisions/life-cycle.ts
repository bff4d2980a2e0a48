// Decides what a request does to a container in each state, with the statuses of the Engine API.
import { EngineError } from './errors.ts'

/** The states of a container, by Docker's names. */
export type Status = 'created' | 'running' | 'paused' | 'exited' | 'removing'
/** What a container performs. `stop` is a controlled shutdown. */
export type Step = 'start' | 'stop' | 'kill' | 'pause' | 'unpause' | 'remove'
/** What a request asks for. */
export type Action =
  Step | 'restart' | 'terminate' | 'signal' | `force-${'stop' | 'restart' | 'remove'}`

const WITHOUT_PROCESS = {
  start: ['start'],
  restart: ['start'],
  stop: [],
  'force-stop': [],
  'force-restart': ['start'],
  remove: ['remove'],
  'force-remove': ['remove'],
} as const
const WITH_PROCESS = {
  stop: ['stop'],
  terminate: ['stop'],
  signal: [],
  kill: ['kill'],
  'force-stop': ['kill'],
  'force-restart': ['kill', 'start'],
  restart: ['stop', 'start'],
  'force-remove': ['kill', 'remove'],
} as const
const STEPS: Readonly<Record<Status, Partial<Record<Action, readonly Step[]>>>> = {
  created: WITHOUT_PROCESS,
  exited: WITHOUT_PROCESS,
  running: { ...WITH_PROCESS, start: [], pause: ['pause'] },
  paused: { ...WITH_PROCESS, unpause: ['unpause'] },
  removing: { 'force-remove': [] },
}

/** No steps mean that the container is in that state already. */
export function stepsOf(status: Status, action: Action): readonly Step[] {
  const steps = STEPS[status][action]
  if (steps === undefined)
    throw new EngineError(409, `cannot ${action} the container: it is ${status}`)
  return steps
}

/** The result of a container's health checks so far. */
export interface Health {
  readonly status: 'starting' | 'healthy' | 'unhealthy'
  readonly failures: number
}

export function healthAfter(
  health: Health,
  check: { readonly exitCode: number; readonly isInStartPeriod: boolean; readonly retries: number },
): Health {
  if (check.exitCode === 0) return { status: 'healthy', failures: 0 }
  if (check.isInStartPeriod && health.status === 'starting') return health
  const failures = health.failures + 1
  return { status: failures >= check.retries ? 'unhealthy' : health.status, failures }
}
