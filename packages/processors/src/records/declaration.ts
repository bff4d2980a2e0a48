// What a processor tells those that name it in `filledBy`, whether or not it has had a record. Pure.
//
// Its members give the declaration to their group when they join, and its offsets repeat it for the time when no
// process runs the processor.
import { invalid } from '@actorlog/runtime/actors'

/** What follows from a processor's definition. */
export interface Declaration {
  /** With its repartition topic. */
  readonly inputs: readonly string[]
  /** The processors that its inputs name in `filledBy`. */
  readonly writers: readonly string[]
  /** The kinds of entity that they name there. */
  readonly entities: readonly string[]
  /** The processors that its tables wait for. Its offsets have them in a field of their own. */
  readonly fillers: readonly string[]
  /** How far a result of `closed` or `unmatched` can lie before its event time. Undefined without those functions. */
  readonly resultDelayMs: number | undefined
  /** Whether it has a function `timestamp`, so that its times may not be those of its writers. */
  readonly hasOwnTime: boolean
}

/** The processors that each processor names. Undefined for a processor of which nothing is known. */
export type WritersOf = (name: string) => readonly string[] | undefined

/** Whether a processor may have `closed` or `unmatched`. `isDeclared` is false for a release without declarations. */
export function sendsResults(stage?: Declaration & { readonly isDeclared?: boolean }): boolean {
  return stage?.isDeclared === false || stage?.resultDelayMs !== undefined
}

export function encodeDeclaration(declaration: Declaration): Uint8Array {
  return Buffer.from(JSON.stringify(declaration))
}

/** Undefined for the bytes of any other member of a group. */
export function decodeDeclaration(bytes: Uint8Array | undefined): Declaration | undefined {
  try {
    return bytes && declarationIn(JSON.parse(Buffer.from(bytes).toString()))
  } catch {
    return undefined
  }
}

/** Undefined unless the parsed JSON is a declaration. */
export function declarationIn(json: unknown): Declaration | undefined {
  const fields: Partial<Record<keyof Declaration, unknown>> = json ?? {}
  const { inputs, writers, entities, fillers, resultDelayMs, hasOwnTime } = fields
  if (typeof hasOwnTime !== 'boolean') return undefined
  return {
    inputs: namesIn(inputs),
    writers: namesIn(writers),
    entities: namesIn(entities),
    fillers: namesIn(fillers),
    resultDelayMs: typeof resultDelayMs === 'number' ? resultDelayMs : undefined,
    hasOwnTime,
  }
}

/** Leaves out the inputs and fillers, which offsets name by themselves. */
export function isSameDeclaration(stored: Declaration | undefined, now: Declaration): boolean {
  return (
    stored?.hasOwnTime === now.hasOwnTime &&
    stored.resultDelayMs === now.resultDelayMs &&
    stored.writers.join() === now.writers.join() &&
    stored.entities.join() === now.entities.join()
  )
}

/** During a deployment several versions of a processor are known. The result makes a reader wait for each of them. */
export function mergeDeclarations(all: readonly Declaration[]): Declaration | undefined {
  if (all.length === 0) return undefined
  const delays = all.flatMap(({ resultDelayMs }) => resultDelayMs ?? [])
  return {
    inputs: [...new Set(all.flatMap(({ inputs }) => inputs))],
    writers: [...new Set(all.flatMap(({ writers }) => writers))],
    entities: [...new Set(all.flatMap(({ entities }) => entities))],
    fillers: [...new Set(all.flatMap(({ fillers }) => fillers))],
    resultDelayMs: delays.length === 0 ? undefined : Math.max(...delays),
    hasOwnTime: all.some(({ hasOwnTime }) => hasOwnTime),
  }
}

/** The shortest way from these writers back to `name`, with `name` as its last step. Undefined without a way. */
export function wayBack(
  name: string,
  writers: readonly string[],
  writersOf: WritersOf,
): string[] | undefined {
  const ways = new Map(writers.map((each) => [each, [each]]))
  for (const [each, way] of ways) {
    if (each === name) return way
    for (const next of writersOf(each) ?? []) if (!ways.has(next)) ways.set(next, [...way, next])
  }
  return undefined
}

/**
 * Throws if a processor names itself, however indirectly. The results of its open windows could come back as its own
 * input, so it could never know that it has had all records up to a time.
 */
export function checkNoCircle(
  name: string,
  writers: readonly string[],
  writersOf: WritersOf,
): void {
  const way = wayBack(name, writers, writersOf)
  if (way === undefined) return
  const names = way.map((each) => `'${each}'`).join(', which names ')
  throw invalid(
    `The processor '${name}' is in a circle: in 'filledBy' it names ${names}. Each would wait for the one before it, and no window would close. Send the records that go back to a topic of their own, and read that topic with a further processor. If those records may be late, name their writer in 'noWaitFor' instead.`,
  )
}

export function namesIn(list: unknown): string[] {
  return Array.isArray(list) ? list.filter((each) => typeof each === 'string') : []
}
