// A tell that is part of a transaction: from a handler, or from the step of a processor. Pure.
import type { RawRecord as RawOutput } from '@actorlog/client'
import { recordPartOf } from '@actorlog/io-node/byte-strings'
import { ActorError, checkNoHiddenData } from '@actorlog/runtime/actors'
import type { TraceHeaders } from '../cluster/tracing.ts'
import { HEADER } from '../state/value-format.ts'
import { encodeValue } from '../state/values.ts'
import type { Invocation } from './envelopes.ts'
import { checkSize } from './limits.ts'
import type { Lineage } from './lineage.ts'
import type { Target } from './ref.ts'
import { namesOf } from './topics.ts'

/** A tell that is encoded, so that its arguments can no longer change. */
export interface Told {
  readonly target: Target
  readonly envelope: string
  readonly trace: TraceHeaders | undefined
}

/** The record's value for a message; throws if it cannot be sent. */
export function envelopeOf(target: Target, invocation: Invocation, lineage?: Lineage): string {
  if (lineage !== undefined) invocation.lineage = lineage
  if (target.idempotencyKey !== undefined) invocation.idempotencyKey = target.idempotencyKey
  const envelope = encodeMessage(invocation)
  // Only plain data is written as JSON.
  if (envelope.charCodeAt(0) === HEADER) checkArguments(invocation.message, invocation.args)
  checkSize(envelope.length, `The message '${invocation.message}'`)
  return envelope
}

/** Throws for an argument that would be stored without its data. */
export function checkArguments(message: string, args: readonly unknown[]): void {
  checkNoHiddenData(args, `The message '${message}'`)
}

function encodeMessage(invocation: Invocation): string {
  try {
    return encodeValue(invocation)
  } catch (error) {
    if (!(error instanceof ActorError)) throw error
    throw new ActorError(error.code, error.message, { cause: error.cause, outcome: 'not-written' })
  }
}

/** The arguments of `Task.send`. `partition` is that of the target's id. */
export function inboxRecordOf(
  { target, envelope, trace }: Told,
  partition: number,
): [topic: string, record: RawOutput] {
  const record = { partition, key: target.id, value: recordPartOf(envelope) }
  return [
    namesOf(target.kind.name).inbox,
    trace === undefined ? record : { ...record, headers: trace },
  ]
}
