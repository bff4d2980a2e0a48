// The kinds of fault that act on the application, and what their performers share within a run.

import { faultKind } from '@actorlog/chaos/faults'
import type { PlannedFault } from '@actorlog/chaos/plan'
import type { Outage } from '../../facts/trials.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import { AIM_WAIT_MS, TRIES } from './aim.ts'
import { addPartitions } from './performers/add-partitions.ts'
import { actOf, crashClient, outlast, pauseClient } from './performers/crash-and-pause.ts'
import { deployment } from './performers/deployment.ts'
import { duplicateEvent } from './performers/duplicate-event.ts'
import { expiry } from './performers/expiry.ts'
import type { Fired, Performer } from './performers/performer.ts'
import { rebalanceStorm } from './performers/rebalance-storm.ts'
import { requestErrors } from './performers/request-errors.ts'
import { serviceFault } from './performers/service-faults.ts'
import { RequestErrors } from './request-errors.ts'
import type { Action } from './windows.ts'

const PERFORMERS: Readonly<Record<string, Performer>> = {
  'crash-client': crashClient,
  'pause-client': pauseClient,
  'rebalance-storm': rebalanceStorm,
  deployment,
  'add-partitions': addPartitions,
  'cut-service': serviceFault('cut-service'),
  'slow-service': serviceFault('slow-service'),
  'lose-service-response': serviceFault('lose-service-response'),
  'fail-service-statement': serviceFault('fail-service-statement'),
  'duplicate-event': duplicateEvent,
  'request-errors': requestErrors,
  expiry,
}
const ACTIONS: Readonly<Record<string, Action>> = {
  'crash-client': 'crash',
  'pause-client': 'pause',
}

/** The name of a fault's kind. */
export function nameOf({ kind }: Pick<PlannedFault, 'kind'>): string {
  return faultKind(kind)?.name ?? kind
}

/** Undefined unless it is a crash or a pause of the application. */
export function actionOf(fault: Pick<PlannedFault, 'kind'>): Action | undefined {
  return ACTIONS[nameOf(fault)]
}

/** Undefined for a fault of the cluster. */
export function performerOf(fault: Pick<PlannedFault, 'kind'>): Performer | undefined {
  return PERFORMERS[nameOf(fault)]
}

/** Whether the runner performs this fault, and not the cluster. */
export function isApplicationFault(fault: Pick<PlannedFault, 'kind'>): boolean {
  return performerOf(fault) !== undefined
}

/** Those of one run. */
export class ApplicationFaults {
  readonly errors: RequestErrors
  /** How long each fault of a service has lasted. */
  readonly outages: Map<PlannedFault, Outage> = new Map()
  readonly #runner: ApplicationRunner
  readonly #closed = new AbortController()
  #turn: Promise<unknown> = Promise.resolve()
  /** Faults that have turned out not to apply, each with the cause. */
  readonly impossible: Map<PlannedFault, string> = new Map()
  /** How many crashes and pauses have chosen an instance. */
  acts = 0

  constructor(runner: ApplicationRunner) {
    this.#runner = runner
    this.errors = new RequestErrors(runner.context, runner.recovery, runner.instances.slots)
  }

  /** Aborts when no fault may begin any more. */
  get closed(): AbortSignal {
    return this.#closed.signal
  }

  /** Why this world cannot perform a fault; undefined if it can. */
  whyImpossible(fault: PlannedFault): string | undefined {
    const signal = performerOf(fault)?.signal?.(fault)
    return (
      (signal && this.#runner.context.world.missingSignals?.[signal]) ?? this.impossible.get(fault)
    )
  }

  /** One more try of a crash or pause, only inside a window: an application that has stopped working is left so. */
  async repeat(
    fault: PlannedFault,
    action: Action,
    fired: Fired,
    signal: AbortSignal,
  ): Promise<void> {
    await this.inTurn(async () => {
      if (signal.aborted || !this.#runner.instances.isAtWork) return
      const aim = fault.after ?? this.#runner.windows.next(action)
      const act = actOf(this.#runner, fault, action, fired)
      const attempt = aim && { action, aim, act, signal, waitMs: AIM_WAIT_MS }
      if (attempt && (await this.#runner.windows.open(attempt))) await outlast(this.#runner, fault)
    })
  }

  /** Faults that still wait for their moment never fire; those without `after` fire now. */
  close(): void {
    this.#closed.abort()
  }

  /** Deployments, faults of services, and crashes and pauses without `after` take turns: each needs work going on. */
  inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const turn = this.#turn.then(work)
    this.#turn = Promise.allSettled([turn])
    return turn
  }

  /** A fault whose process ended by itself while it waited is tried again with the next one. */
  async despiteRestarts(attempt: () => Promise<boolean>): Promise<boolean> {
    const { instances, policy } = this.#runner
    for (let tries = 1; ; tries++) {
      const { running } = instances
      if (await attempt()) return true
      const isSame = running.length > 0 && running.every((it) => instances.running.includes(it))
      if (isSame || tries === TRIES || !policy.followsApplication) return false
      if (!(await this.awaitWork()) || this.closed.aborted) return false
    }
  }

  /** Killing an instance that is still starting would show nothing. */
  async awaitWork(): Promise<boolean> {
    const { context, instances } = this.#runner
    await context.waits.until(() => instances.isAtWork, undefined, this.closed)
    return !context.waits.isOver && instances.running.some(({ isAtWork }) => isAtWork)
  }
}
