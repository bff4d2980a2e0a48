// Actor failures as log lines, rate-limited; the node's counters include the rest.
import type { Clock } from '@actorlog/io-interfaces'
import type { SystemEvent } from '@actorlog/runtime'
import { LineLimit, type LogLine } from '@actorlog/telemetry'

const LINES_MAX = 20
const LINES_SPAN_MS = 10_000

type ActorFailed = Extract<SystemEvent, { readonly type: 'actorFailed' }>

/** Formats the failures of one cluster. */
export class FailureLog {
  readonly #clock: Clock
  readonly #limit = new LineLimit({ linesMax: LINES_MAX, spanMs: LINES_SPAN_MS })

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Undefined if the rate limit is exceeded, or if the broker's own end will be reported instead. */
  lineOf({ path, error, decision }: ActorFailed): LogLine | undefined {
    if (decision === 'escalate') return undefined
    const withheld = this.#limit.admit(this.#clock.now())
    if (withheld === undefined) return undefined
    const [what = ''] = error.split('\n')
    return {
      timestamp: this.#clock.timestamp(),
      level: 'error',
      component: 'actorlog.actors',
      event: 'actor_failed',
      message: `${path} failed: ${what}`,
      fields: { decision, error, ...(withheld === 0 ? {} : { withheld }) },
    }
  }
}
