// Decides whether a record goes by the event time that an earlier processor has given it, or by its timestamp.
//
// Up to release 0.4.0 it was always the timestamp. The stream time of a processor never goes back, so the earlier
// times would be late there. A processor that such a release has begun therefore neither takes nor marks them.
import type { Client } from '@actorlog/client'
import { warnOnce } from '@actorlog/stateful-engine/cluster'
import { lineageWarning } from '@actorlog/stateful-engine/messages'
import { decodeFrontier, type Origin, type OriginReader } from './origin.ts'

/** Which times of an origin count: `any` with `timestamp: 'carried'`, `none` in a processor of an earlier release. */
type CarriedRule = 'any' | 'marked' | 'none'

const MARKING_MAX = 32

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
  if (progress?.carriesTime !== undefined) return progress.carriesTime
  const offsets = await client.committedOffsets(name)
  const others = offsets.flatMap(({ metadata }) => decodeFrontier(metadata)?.carriesTime ?? [])
  // An earlier release may have run some partitions in between, and has dropped their flag.
  return others.includes(true) || (progress === undefined && others.length === 0)
}

/** For the inputs of one task, or for one of its tables. */
export class CarriedTimes {
  /** The processors that have sent a marked time. Their records count without a mark too, as after a rollback. */
  readonly marking: Set<string>
  readonly #rule: CarriedRule

  constructor(takesAny: boolean, carries: boolean, marking: readonly string[] = []) {
    this.marking = new Set(marking)
    this.#rule = takesAny ? 'any' : carries ? 'marked' : 'none'
  }

  /** Undefined if the record goes by its timestamp. */
  of(origin: Origin | undefined): number | undefined {
    if (origin === undefined || origin.mark === 'replaced' || this.#rule === 'none')
      return undefined
    const { processor, mark, time } = origin
    if (this.#rule === 'any' || this.marking.has(processor)) return time
    if (mark !== 'carried') return undefined
    if (this.marking.size < MARKING_MAX) this.marking.add(processor)
    return time
  }

  /** Whether the record has an event time that only the age of its chain keeps from counting. */
  ignores(origin: Origin | undefined): origin is Origin {
    return origin?.time !== undefined && origin.mark !== 'replaced' && this.of(origin) === undefined
  }
}

export function warnOfEntities(client: Client, reader: string, { unfollowed }: OriginReader): void {
  for (const [topic, lineage] of unfollowed) {
    const text = lineageWarning(lineage, reader, topic)
    if (text !== undefined) warnOnce(client, text, text)
  }
  unfollowed.clear()
}

export function warnOfIgnoredTime({ client, subject }: TimeReader, { processor }: Origin): void {
  const text = `The records of the processor '${processor}' have an event time that is not their timestamp, but ${subject} goes by the timestamp, since a release before 0.5.0 has begun this chain. To change over, give it "timestamp: 'carried'", and give the later processor a new name, so that it starts again and no record is late. To keep the timestamps without this warning, give it 'timestamp: (record) => record.timestamp'.`
  warnOnce(client, text, text)
}
