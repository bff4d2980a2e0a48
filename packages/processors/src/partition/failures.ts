// What becomes of a step that fails: the error that names its key, and its dead letter.
import { ActorlogError, checkedRecord, type RawRecord as RawOutput } from '@actorlog/client'
import { bytesOf } from '@actorlog/io-node/byte-strings'
import { ActorError, codeOf, isRefusal, messageOf } from '@actorlog/runtime/actors'
import type { FailedAttempt } from '@actorlog/stateful-engine/handlers'
import {
  deadLetterHeaders,
  holdReasonOf,
  reportDeadLetter,
} from '@actorlog/stateful-engine/handlers'
import { summaryWithCauses } from '@actorlog/stateful-engine/messages'
import type { Stored } from '@actorlog/stateful-engine/program'
import { deserializeValue, encodeValue } from '@actorlog/stateful-engine/state'
import { letterOf, prepareForDeadLetter } from '../functions/dead-letters.ts'
import { extendFirst } from '../functions/join.ts'
import type { KeyedSteps } from '../functions/keyed-steps.ts'
import { keyIn } from '../records/repartition-record.ts'
import { decodedKeyOf, keyHeaders, keyShown, labelOf } from '../records/shown-keys.ts'
import { handlerOf, placeOf, type Step } from '../records/steps.ts'
import type { ProcessorSettings } from '../settings.ts'
import type { FailingStep, FailingSteps } from '../store/failing-steps.ts'
import { deadLettersOf } from '../store/internal-topics.ts'

/** The attempts at a step that have failed. */
export interface Failure {
  /** `placeOf` the step. */
  readonly place: string
  readonly attempts: number
  readonly error: unknown
  /** In a join: the place of the other record, if it has failed with just that one. */
  readonly pair: string | undefined
  /** The attempts that have failed so far, for each such pair. */
  readonly byPair: Map<string | undefined, number>
  /** It is not tried again. */
  readonly isFinal: boolean
}

/** As events, dead letters and `retry` know it. */
export function failedAttemptOf(
  settings: ProcessorSettings,
  step: Step,
  { attempts, error }: Pick<Failure, 'attempts' | 'error'>,
): FailedAttempt {
  const [id, handler] = [keyShown(step, settings), handlerOf(step, settings.steps)]
  return { name: settings.name, id, handler, attempts, error }
}

/** As it is stored for tools. */
export function failingStepOf(
  { settings, host }: KeyedSteps,
  step: Step,
  { place, pair, error }: Failure,
): Parameters<FailingSteps['note']>[0] {
  return {
    queue: step.queue,
    key: labelOf(step, settings),
    decodedKey: decodedKeyOf(step, settings),
    status: holdReasonOf(error) === undefined ? 'retrying' : 'held',
    handler: handlerOf(step, settings.steps),
    place,
    pair,
    error: summaryWithCauses(error),
    since: host.task.client.doors.clock.timestamp(),
  }
}

/** For a step that a person has skipped. */
export function skippedFailure({ place, pair, attempts, error }: FailingStep): Failure {
  const skipped = new ActorError('ACTOR_FAILED', `It was skipped. ${error}`)
  return { place, pair, attempts, error: skipped, byPair: new Map(), isFinal: true }
}

/** Tells the system's listeners that a key waits. */
export function reportFailure({ settings, host }: KeyedSteps, step: Step, failure: Failure): void {
  const error = errorOf(settings, step, failure.error, 'Its key waits, and is tried again.')
  const { name, id, handler } = failedAttemptOf(settings, step, failure)
  host.task.thread.report({ type: 'actorFailed', name, id, handler, error, isAsk: false })
}

/** Writes the dead letter of a step, and ends the window or timer that it is for. Rejects before any of that. */
export async function giveUp(keyed: KeyedSteps, step: Step, failure: Failure): Promise<void> {
  const { settings, host, state } = keyed
  const { task, timers, effects } = host
  const { windowing } = settings
  const topic = deadLettersOf(settings)
  try {
    await prepareForDeadLetter(settings, task, effects.destinations)
    const checked = checkedRecord(topic, deadLetterOf(keyed, step, failure))
    effects.destinations.check({ topic, ...checked })
    task.send(topic, checked.record)
  } catch (error) {
    const text = `${messageOf(failure.error).replace(/\.$/, '')}. Its dead letter cannot be written: ${messageOf(error)}`
    throw new ActorError('ACTOR_FAILED', text, { cause: failure.error })
  }
  if (step.kind === 'timer') timers?.take(step.key, task.client.doors.clock.timestamp())
  else if (step.kind === 'closed' && step.unmatched && windowing && 'gapMs' in windowing)
    extendFirst(state, step.slot, windowing)
  else if (step.kind === 'closed') state.delete(step.slot)
  const error = isRefusal(failure.error)
    ? failure.error
    : errorOf(settings, step, failure.error, `It is in '${topic}'.`)
  reportDeadLetter(task, failedAttemptOf(settings, step, { ...failure, error }))
}

function deadLetterOf({ settings, host }: KeyedSteps, step: Step, failure: Failure): RawOutput {
  const headers = deadLetterHeaders(failedAttemptOf(settings, step, failure))
  if (failure.pair !== undefined) headers.push(['dead-letter.of', `the pair with ${failure.pair}`])
  const raw = step.kind === 'timer' ? undefined : step.kind === 'closed' ? step.unmatched : step.raw
  if (raw !== undefined) return letterOf(raw, [...headers, ...keyHeaders(step, settings)])
  const isNew = settings.repartition !== undefined
  const key = step.key === null ? null : isNew ? `${keyIn(step.key)}` : bytesOf(step.key)
  headers.push(['dead-letter.of', placeOf(step)])
  let value = step.kind === 'timer' ? step.timer?.args : undefined
  if (step.kind === 'closed') value = storedState(host.task.store.get(step.slot.id))
  return { key, value: bytesOf(value ?? ''), headers }
}

/** As JSON where that loses nothing; as it is stored if it cannot be decoded. */
function storedState(stored: Stored | undefined): string | undefined {
  try {
    return stored && encodeValue(deserializeValue(bytesOf(stored.value)))
  } catch {
    return stored?.value
  }
}

function errorOf(settings: ProcessorSettings, step: Step, cause: unknown, outcome: string): Error {
  const subject = `The processor '${settings.name}' failed for the key ${JSON.stringify(keyShown(step, settings))}`
  if (codeOf(cause) === 'INVALID_RECORD' && 'raw' in step) {
    const { topic, partition } = step.raw
    const text = `${subject}: ${messageOf(cause)}. ${outcome}`
    return new ActorlogError('INVALID_RECORD', text, { topic, partition, cause })
  }
  const text = `${subject}, ${placeOf(step)}: ${messageOf(cause).replace(/\.$/, '')}. ${outcome}`
  return new ActorError('ACTOR_FAILED', text, { cause })
}
