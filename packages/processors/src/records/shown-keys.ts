// The key of a step as a person reads it, in events, errors, spans and the view of a system. Pure.
import { inspect } from 'node:util'
import { type AnyTopic, decodeKey } from '@actorlog/client'
import { bytesOf } from '@actorlog/io-node/byte-strings'
import { inputNamed } from './decoding.ts'
import { KEY_HEADER, keyLabel, textOf } from './key-labels.ts'
import type { Step } from './steps.ts'

/** The settings that say what a processor's keys are. */
interface KeySettings {
  readonly inputs: readonly AnyTopic[]
  readonly repartition: string | undefined
}

const SHOWN_LENGTH_MAX = 200

export function keyShown(step: Step, settings: KeySettings): string {
  return decodedKeyOf(step, settings) ?? labelOf(step, settings).slice(0, SHOWN_LENGTH_MAX)
}

/** The name that tools take for the key. */
export function labelOf(step: Step, settings: KeySettings): string {
  return keyLabel(step.key, isFromKeyBy(step, settings))
}

/** A dead letter has its record's own key. So a header names the key from `keyBy` that it failed under. */
export function keyHeaders(step: Step, settings: KeySettings): [string, string][] {
  return isFromKeyBy(step, settings) ? [[KEY_HEADER, labelOf(step, settings).toWellFormed()]] : []
}

/** For bytes that are no text: what the codec of their input reads. Undefined if that is bytes again, or fails. */
export function decodedKeyOf(step: Step, settings: KeySettings): string | undefined {
  const { key } = step
  if (key === null || isFromKeyBy(step, settings) || textOf(key) !== undefined) return undefined
  const raw = 'raw' in step ? step.raw : undefined
  const own = raw && inputNamed(settings.inputs, raw.topic)
  for (const { key: codec } of own ? [own] : settings.inputs) {
    try {
      return shownValue(raw ? decodeKey(codec, raw) : codec.decode(bytesOf(key)))
    } catch {
      // The key of a window or a timer may come from a later input.
    }
  }
  return undefined
}

function isFromKeyBy({ kind }: Step, { repartition }: KeySettings): boolean {
  return repartition !== undefined && kind !== 'keyBy'
}

function shownValue(value: unknown): string | undefined {
  if (value instanceof Uint8Array) return undefined
  const text =
    typeof value === 'object'
      ? inspect(value, { breakLength: Number.POSITIVE_INFINITY, compact: true })
      : String(value)
  return text.slice(0, SHOWN_LENGTH_MAX).toWellFormed()
}
