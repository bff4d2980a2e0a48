// Whether a processor has named the writer of a record, and the errors if it has not. Pure.
import { invalid } from '@actorlog/runtime/actors'
import { isFollowed, type NamedWay } from '@actorlog/stateful-engine/messages'
import { namesIn } from './declaration.ts'

/** What the options `filledBy` and `noWaitFor` of one input or table name. */
export interface TopicWriters extends NamedWay {
  /** Processors, and kinds of entity. */
  readonly noWaitFor: readonly string[]
}

/** A processor whose record is in a topic, and the kinds of entity that the record has come through. */
export interface Writer {
  readonly topic: string
  readonly processor: string
  readonly kinds: readonly string[]
}

const NO_WRITERS: TopicWriters = { names: [], entities: [], noWaitFor: [] }
const WAITS = 'waits for that writer'
const DOES_NOT_WAIT =
  'does not wait, as for a writer that was renamed or retired, in a circle, or whose records are forwarded'

/** A processor cannot wait for itself, so it need not name itself. */
export function isNamed(
  writer: Omit<Writer, 'topic'>,
  reader: string,
  writers: TopicWriters | undefined,
): boolean {
  return writer.processor === reader || isFollowed(writer, writers) || isUnawaited(writer, writers)
}

export function isUnawaited(
  { processor, kinds }: Omit<Writer, 'topic'>,
  { noWaitFor }: TopicWriters = NO_WRITERS,
): boolean {
  return noWaitFor.includes(processor) || kinds.some((kind) => noWaitFor.includes(kind))
}

/** Undefined unless the parsed JSON is a writer. */
export function writerIn(json: unknown): Writer | undefined {
  const { topic, processor, kinds }: Partial<Record<keyof Writer, unknown>> = json ?? {}
  if (typeof topic !== 'string' || typeof processor !== 'string') return undefined
  return { topic, processor, kinds: namesIn(kinds) }
}

/** For the processor that has read the record. `option` is where it has that topic. */
export function unnamedWriterError(
  reader: string,
  option: 'input' | 'tables',
  writer: Writer,
  writers: TopicWriters | undefined,
): Error {
  return invalid(
    `The processor '${reader}' has not named ${describe(writer)}. Its windows, timers and lookups could miss such records, so it stops before the first. Write one of these in '${option}':${linesFor(writer, writers)}`,
  )
}

/** For a processor that waits for `stage`, whose commits say nothing of a writer that it has not named. */
export function unnamedBeforeError(reader: string, stage: string, writer: Writer): Error {
  return invalid(
    `The processor '${reader}' waits for the processor '${stage}', which has not named ${describe(writer)}. The windows, timers and lookups of '${reader}' could miss such records, so it stops. Add one of these to 'input' of '${stage}', beside the names that it has:${linesFor(writer)}`,
  )
}

function describe({ topic, processor, kinds }: Writer): string {
  const way = kinds.map((kind) => `the entity '${kind}'`).join(' and ')
  return `the processor '${processor}', whose records come to '${topic}'${way && ` through ${way}`}`
}

function linesFor({ topic, processor, kinds }: Writer, has: TopicWriters = NO_WRITERS): string {
  const lineOf = ({ names, entities, noWaitFor }: TopicWriters): string => {
    const filledBy = optionOf('filledBy', [...names.map(quoted), ...entities])
    return `{ topic: '${topic}'${filledBy}${optionOf('noWaitFor', noWaitFor.map(quoted))} }`
  }
  const entities = [...has.entities, ...kinds]
  const waiting = lineOf({ ...has, names: [...has.names, processor], entities })
  const further = kinds.filter((kind) => !has.entities.includes(kind))
  const unawaited = has.names.includes(processor) ? further : [processor]
  const other = lineOf({ ...has, noWaitFor: [...has.noWaitFor, ...unawaited] })
  const hint = entities.length === 0 ? '' : " In 'filledBy', give each entity as its definition."
  return `\n  ${waiting} // ${WAITS}\n  ${other} // ${DOES_NOT_WAIT}\nIf the topic is given as a value, keep that value as 'topic', for its codecs.${hint}`
}

function optionOf(name: string, given: readonly string[]): string {
  const items = [...new Set(given)]
  if (items.length === 0) return ''
  return `, ${name}: ${items.length === 1 ? items[0] : `[${items.join(', ')}]`}`
}

function quoted(name: string): string {
  return `'${name}'`
}
