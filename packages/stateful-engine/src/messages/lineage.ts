// How the event time of a processor's tell passes through entities. Pure.
//
//   processor ──tell──▶ entity ──tell or ask──▶ entity ──send──▶ topic ──▶ a processor that names all three
//
// An entity does not know who reads its records. So their timestamps stay, and the lineage goes into a header, which
// counts only for a reader that waits for the whole way.
import { WORKFLOW_PREFIX } from './topics.ts'

/** The header in which processors and entities say where a record comes from. */
export const ORIGIN = 'actorlog.origin'

/** The tell of a processor that a message or record follows from. */
export interface Lineage {
  readonly processor: string
  readonly partition: number
  /** Equal for the tells of that partition that have kept their order. */
  readonly path: string
  /** The event time and the timestamp that a record of the processor would have had. */
  readonly time: number
  readonly timestamp: number
  /** By the processor's wall clock. It only orders tells, and is compared with no reader's clock. */
  readonly toldAt: number
  /** The kinds that have handled it so far, each once. */
  readonly kinds: readonly string[]
  /** The workflow that it has passed, or the kind whose timer it has passed. It then serves only for a warning. */
  readonly lostIn?: string
  /** In a record: the handler has set the timestamp. */
  readonly isReplaced?: boolean
}

/** What the option `filledBy` of one topic names. */
export interface NamedWay {
  readonly names: readonly string[]
  readonly entities: readonly string[]
}

/** An event time that is closer to the clock is hardly changed when the clock takes its place. */
const BEHIND_MS = 10_000
/** So long after a backlog, the timers and workflows that follow from it still cause the warning. */
const LOST_KEPT_MS = 3_600_000

/** Undefined for any other value, since anybody may write to an inbox or a topic. */
export function lineageIn(value: Lineage | null | undefined): Lineage | undefined {
  if (value === undefined || value === null || !Array.isArray(value.kinds)) return undefined
  const { processor, partition, path, time, timestamp, toldAt, kinds, lostIn = '' } = value
  const hasTexts = [processor, path, lostIn, ...kinds].every((it) => typeof it === 'string')
  return hasTexts && [partition, time, timestamp, toldAt].every(Number.isFinite) ? value : undefined
}

/** The header is JSON, which releases up to 0.6.0 take for no origin at all. */
export function decodeLineage(header: string): Lineage | undefined {
  try {
    return header.startsWith('{') ? lineageIn(JSON.parse(header)) : undefined
  } catch {
    return undefined
  }
}

export function passedThrough(lineage: Lineage, kind: string): Lineage {
  return lineage.kinds.includes(kind) ? lineage : { ...lineage, kinds: [...lineage.kinds, kind] }
}

/** For a timer or a workflow, which go by the clock. Undefined if the event time was about that of the clock. */
export function lostIn(kind: string, lineage: Lineage, now: number): Lineage | undefined {
  if (lineage.lostIn !== undefined) return now - lineage.toldAt > LOST_KEPT_MS ? undefined : lineage
  return now - lineage.time > BEHIND_MS ? { ...lineage, lostIn: kind, toldAt: now } : undefined
}

/** Whether a reader with this `filledBy` goes by the lineage. */
export function isFollowed(
  { processor, kinds, lostIn }: Pick<Lineage, 'processor' | 'kinds' | 'lostIn'>,
  way: NamedWay | undefined,
): boolean {
  if (way === undefined || lostIn !== undefined) return false
  return way.names.includes(processor) && kinds.every((it) => way.entities.includes(it))
}

/** For a lineage that no `filledBy` could make its reader follow. Undefined if no warning is due. */
export function lineageWarning(
  lineage: Lineage,
  reader: string,
  topic: string,
): string | undefined {
  const { processor, kinds, lostIn, isReplaced } = lineage
  if (lostIn !== undefined && isReplaced === true) return undefined
  const way = kinds.map(describeKind).join(' and ')
  const start = `The processor '${reader}' reads records of '${topic}' that come from the processor '${processor}' through ${way}.`
  const effect = 'so on a backlog its windows, joins, timers and lookups can miss those records'
  // A processor that names itself is refused as a circle, so only a backlog is worth a warning.
  if (lostIn === undefined && processor === reader)
    return lineage.toldAt - lineage.time > BEHIND_MS
      ? `${start} That is a circle, which nothing waits for, ${effect}. Leave the tells to a further processor, and name that processor and each entity in 'filledBy'.`
      : undefined
  if (lostIn === undefined) return undefined
  const cause = lostIn.startsWith(WORKFLOW_PREFIX) ? 'A workflow' : `A timer of '${lostIn}'`
  return `${start} ${cause} goes by the clock and carries no event time, ${effect}. Pass the time on as an argument, send the record with that 'timestamp', and give the window a 'grace' as long as the backlog.`
}

function describeKind(kind: string): string {
  return kind.startsWith(WORKFLOW_PREFIX)
    ? `the workflow '${kind.slice(WORKFLOW_PREFIX.length)}'`
    : `the entity '${kind}'`
}
