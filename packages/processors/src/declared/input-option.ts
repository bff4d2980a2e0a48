// Checks the options `filledBy` and `noWaitFor` of a processor's inputs and tables.
import { invalid } from '@actorlog/runtime/actors'
import type { Kind } from '@actorlog/stateful-engine/messages'
import type { Declaration } from '../records/declaration.ts'
import type { TopicWriters } from '../records/writers.ts'
import type { ProcessorSettings } from '../settings.ts'

/** What the option is known to be, unless the program is plain JavaScript. */
type Given =
  string | Readonly<{ name?: unknown; settings?: Partial<ProcessorSettings>; entity?: Kind }>

/** The options of an input or a table that name its writers. */
export interface WriterOptions {
  readonly filledBy?: Given | readonly Given[] | undefined
  readonly noWaitFor?: Given | readonly Given[] | undefined
}

/** The writers of one input or table. */
export interface NamedWriters extends TopicWriters {
  /** Those that were given as definitions, with all that those name by definition. */
  readonly defined: ReadonlyMap<string, Declaration>
}

/** The name of a processor is part of a topic's. */
export const PROCESSOR_NAME: RegExp = /^[a-zA-Z0-9._-]{1,239}$/
/** The names are stored with each offset, whose metadata takes 4096 characters by default. */
const NAMES_LENGTH_MAX = 2000

/** `what` is the input, as in "The input 'alerts' of the processor 'hold'". */
export function writersIn(options: WriterOptions, what: string): NamedWriters {
  const { filledBy = [] } = options
  const noWaitFor = unawaitedIn(options, what)
  const given: readonly (Given | undefined)[] = [filledBy].flat()
  const kinds = given.map((it) =>
    typeof it === 'object' && it?.entity && !('workflow' in it) ? it.entity.name : undefined,
  )
  const processors = given.filter((_, at) => kinds[at] === undefined)
  if (processors.length === 0 && (given.length > 0 || noWaitFor.length === 0))
    throw invalid(
      `${what} names no processor in 'filledBy'. With an entity, name the processors that tell it. If no processor is before the topic, give the topic alone.`,
    )
  const defined = new Map<string, Declaration>()
  const names = processors.map((each) => {
    if (typeof each === 'string' && PROCESSOR_NAME.test(each)) return each
    if (typeof each === 'string')
      throw invalid(`${what} has '${each}' in 'filledBy', which cannot be the name of a processor.`)
    const { name, declaration, definedBefore = [] } = each?.settings ?? {}
    if (name === undefined || declaration === undefined)
      throw invalid(
        `${what} has a 'filledBy' that is not what processor() returns, the name of a processor, what entity() returns, or a list of such. Workflows and other producers carry no event time, and are not named there.`,
      )
    for (const [before, its] of definedBefore) defined.set(before, its)
    defined.set(name, declaration)
    return name
  })
  const entities = [...new Set(kinds.flatMap((it) => it ?? []))]
  const twice = [...names, ...entities].find((name) => noWaitFor.includes(name))
  if (twice !== undefined)
    throw invalid(`${what} has '${twice}' in both 'filledBy' and 'noWaitFor'. Keep one of them.`)
  return { names: [...new Set(names)], entities, noWaitFor, defined }
}

function unawaitedIn({ noWaitFor = [] }: WriterOptions, what: string): string[] {
  return [noWaitFor].flat().map((each: Given | undefined) => {
    const name = typeof each === 'string' ? each : (each?.settings ?? each?.entity)?.name
    if (name !== undefined && PROCESSOR_NAME.test(name)) return name
    throw invalid(
      `${what} has a 'noWaitFor' that is not a processor or an entity, the name of one, or a list of such.`,
    )
  })
}

export function checkNamesLength(writers: readonly string[], owner: string): void {
  if (JSON.stringify(writers).length <= NAMES_LENGTH_MAX) return
  throw invalid(
    `The names in 'filledBy' of ${owner} have more than ${NAMES_LENGTH_MAX} characters together.`,
  )
}
