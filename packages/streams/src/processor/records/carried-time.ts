// Decides whether a record goes by the event time that an earlier processor has given it, or by its timestamp.
//
// Up to release 0.4.0 it was always the timestamp. The stream time of a processor never goes back, so the earlier
// times would be late there. A processor that such a release has begun therefore neither takes nor marks them.
import type { Client } from '@actorlog/client'
import { isFirst, warn } from '../../cluster/thread-client.ts'
import { decodeFrontier, type Origin } from './origin.ts'

/** Which times of an origin count: `any` with `timestamp: 'carried'`, `none` in a processor of an earlier release. */
export type CarriedRule = 'any' | 'marked' | 'none'

/** Who reads the records, for the warning. */
export interface TimeReader {
  readonly client: Client
  /** Such as "the processor 'counts'", or a table of it. */
  readonly subject: string
}

/** Whether a processor was begun by a release that carries event time. Its partitions must all decide alike. */
export async function carriesTime(
  client: Client,
  name: string,
  progress: { readonly carriesTime?: boolean } | undefined,
): Promise<boolean> {
  if (progress !== undefined) return progress.carriesTime === true
  const offsets = await client.committedOffsets(name)
  return offsets.every(({ metadata }) => decodeFrontier(metadata)?.carriesTime !== false)
}

export function carriedRuleOf(takesAny: boolean, carries: boolean): CarriedRule {
  if (takesAny) return 'any'
  return carries ? 'marked' : 'none'
}

/** Undefined if the record goes by its timestamp. */
export function carriedTimeOf(origin: Origin | undefined, rule: CarriedRule): number | undefined {
  if (origin === undefined || origin.mark === 'replaced') return undefined
  return rule === 'any' || (rule === 'marked' && origin.mark === 'carried')
    ? origin.time
    : undefined
}

/** Whether the record has an event time that only the age of its chain keeps from counting. */
export function isTimeIgnored(origin: Origin | undefined, rule: CarriedRule): origin is Origin {
  if (origin?.time === undefined || origin.mark === 'replaced') return false
  return carriedTimeOf(origin, rule) === undefined
}

export function warnOfIgnoredTime({ client, subject }: TimeReader, { processor }: Origin): void {
  const text = `The records of the processor '${processor}' have an event time that is not their timestamp, but ${subject} goes by the timestamp, since a release before 0.5.0 has begun this chain. To change over, give it "timestamp: 'carried'", and give the later processor a new name, so that it starts again and no record is late. To keep the timestamps without this warning, give it 'timestamp: (record) => record.timestamp'.`
  if (isFirst(client, text)) warn(text)
}
