// What becomes of a step that fails: the error that names its key, and its dead letter.
import { ActorlogError, checkedRecord, type RawRecord as RawOutput } from '@actorlog/client'
import { ActorError, codeOf, messageOf } from '@actorlog/runtime/actors'
import type { Stored } from '../../engine/program/program.ts'
import { summaryOf } from '../../entity/store/records.ts'
import { bytesOf } from '../../state/byte-strings.ts'
import { deserializeValue } from '../../state/deserialize-value.ts'
import { encodeValue } from '../../state/values.ts'
import type { KeyedSteps } from '../functions/keyed-steps.ts'
import { ORIGIN } from '../records/origin.ts'
import { keyIn } from '../records/repartition-record.ts'
import { handlerOf, keyShown, placeOf, type Step } from '../records/steps.ts'
import type { ProcessorSettings } from '../settings.ts'
import { prepareDeadLetters } from './internal-topics.ts'

/** The attempts at a step that have failed. */
export interface Failure {
  /** `placeOf` the step. */
  readonly place: string
  readonly attempts: number
  readonly error: unknown
  /** It is not tried again. */
  readonly isFinal: boolean
}

/** Tells the system's listeners that a key waits. */
export function reportFailure({ settings, host }: KeyedSteps, step: Step, failure: Failure): void {
  const error = errorOf(settings, step, failure.error, 'Its key waits, and is tried again.')
  const [id, handler] = [keyOf(settings, step), handlerOf(step)]
  const { name } = settings
  host.task.thread.report({ type: 'actorFailed', name, id, handler, error, isAsk: false })
}

/** Writes the dead letter of a step, and deletes the window or timer that it is for. Rejects before any of that. */
export async function giveUp(keyed: KeyedSteps, step: Step, failure: Failure): Promise<void> {
  const { settings, host, state } = keyed
  const { task, timers, effects } = host
  const topic = `${settings.name}-dead-letters`
  if (!effects.destinations.isPrepared(topic))
    await prepareDeadLetters(task.client, settings, settings.topics)
  await effects.destinations.prepareTopic(topic)
  const checked = checkedRecord(topic, deadLetterOf(keyed, step, failure))
  effects.destinations.check({ topic, ...checked })
  task.send(topic, checked.record)
  if (step.kind === 'closed') state.delete(step.slot)
  if (step.kind === 'timer') timers?.take(step.key, task.client.doors.clock.timestamp())
  const error = errorOf(settings, step, failure.error, `It is in '${topic}'.`)
  const event = { name: settings.name, id: keyOf(settings, step), message: handlerOf(step), error }
  task.afterCommit(() => task.thread.report({ type: 'deadLetter', reason: 'failed', ...event }))
}

function deadLetterOf({ settings, host }: KeyedSteps, step: Step, failure: Failure): RawOutput {
  const headers: [string, string | Uint8Array | null][] = [
    ['dead-letter.message', handlerOf(step)],
    ['dead-letter.attempts', `${failure.attempts}`],
    ['dead-letter.error', summaryOf(failure.error)],
  ]
  if ('raw' in step) {
    const { topic, partition, offset, timestamp, key, value } = step.raw
    const place = { topic, partition, offset, timestamp: timestamp.getTime() }
    for (const [name, it] of Object.entries(place)) headers.push([`dead-letter.${name}`, `${it}`])
    const own = [...step.raw.headers].filter(
      ([it]) => it !== ORIGIN && !it.startsWith('dead-letter.'),
    )
    return { key, value, headers: [...own, ...headers] }
  }
  const isNew = settings.repartition !== undefined
  const key = step.key === null ? null : isNew ? `${keyIn(step.key)}` : bytesOf(step.key)
  headers.push(['dead-letter.of', placeOf(step)])
  const value =
    step.kind === 'closed' ? storedState(host.task.store.get(step.slot.id)) : step.timer?.args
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
  const subject = `The processor '${settings.name}' failed for the key ${JSON.stringify(keyOf(settings, step))}`
  if (codeOf(cause) === 'INVALID_RECORD' && 'raw' in step) {
    const { topic, partition } = step.raw
    const text = `${subject}: ${messageOf(cause)}. ${outcome}`
    return new ActorlogError('INVALID_RECORD', text, { topic, partition, cause })
  }
  const text = `${subject}, ${placeOf(step)}: ${messageOf(cause).replace(/\.$/, '')}. ${outcome}`
  return new ActorError('ACTOR_FAILED', text, { cause })
}

function keyOf({ repartition }: ProcessorSettings, step: Step): string {
  return keyShown(step, repartition !== undefined)
}
