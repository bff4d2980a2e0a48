// The library's options of adding, draining and removing a broker: validated, and with one signal for all that ends it.

import {
  ActorlogError,
  type Admin,
  type CallOptions,
  callOptionNames,
  durationMs,
  type OptionNames,
  onAbort,
  refuseUnknownOptions,
} from '@actorlog/client'
import { startTimer } from '@actorlog/io-node'
import type { BrokerChange, BrokerProgress } from './broker-changes.ts'
import { rethrowForLibrary } from './operation-errors.ts'

/** Options of moving partitions. There is no default `timeout`; after it, or an abort, moves in progress carry on. */
export interface DrainOptions extends CallOptions {
  /** The most bytes per second that a broker copies. */
  readonly throttle?: number
  /** Is called as the change proceeds, with the step that it has reached. */
  readonly onProgress?: (progress: BrokerProgress) => void
}

/** Options of `addBroker`. */
export interface AddOptions extends DrainOptions {
  /**
   * The port of the new broker. The default is the next after those of the cluster, or a free one if its ports were
   * chosen automatically.
   */
  readonly port?: number | 'auto'
  /** Moves its share of the existing partitions onto it. Default false: it only gets new ones. */
  readonly rebalance?: boolean
}

const drainNames: OptionNames<DrainOptions> = {
  ...callOptionNames,
  throttle: true,
  onProgress: true,
}
const addNames: OptionNames<AddOptions> = { ...drainNames, port: true, rebalance: true }

/** Runs the method `name`; it rejects with TIMED_OUT after the timeout, or with the reason of the signal. */
export async function runBrokerChange<Result>(
  name: 'addBroker' | 'drainBroker' | 'undrainBroker' | 'removeBroker',
  admin: Admin,
  options: AddOptions,
  run: (change: BrokerChange) => Promise<Result>,
): Promise<Result> {
  refuseUnknownOptions(name, options, name === 'addBroker' ? addNames : drainNames)
  const { throttle, timeout, onProgress = () => {} } = options
  if (throttle !== undefined && !(Number.isSafeInteger(throttle) && throttle > 0))
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      `throttle must be a whole number from 1, not ${throttle}`,
    )
  options.signal?.throwIfAborted()
  const ending = new AbortController()
  const limitMs = timeout === undefined ? undefined : durationMs(timeout)
  const timedOut = (): void => {
    const detail = { retriable: true, hint: 'partitions that are moving carry on' }
    ending.abort(
      new ActorlogError('TIMED_OUT', `${name} did not finish within ${limitMs} ms`, detail),
    )
  }
  const cancelTimer = limitMs === undefined ? undefined : startTimer(limitMs, timedOut)
  const endAbort = onAbort(options.signal, () => ending.abort(options.signal?.reason))
  try {
    return await run({ admin, signal: ending.signal, throttle, onProgress })
  } catch (error) {
    ending.signal.throwIfAborted()
    return rethrowForLibrary(error)
  } finally {
    cancelTimer?.()
    endAbort()
  }
}
