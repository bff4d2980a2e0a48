// `processor()`: checks the options of a stream processor, and makes them a program of the engine.

import { types } from 'node:util'
import { type AnyTopic, codec, type Duration } from '@actorlog/client'
import { processorNames } from '@actorlog/client/library-topics'
import {
  checkKeys,
  checkNoGenerator,
  type Handlers,
  invalid,
  limitOf,
  millisOf,
} from '@actorlog/runtime/actors'
import { partitionActor, type RunnableDefinition } from '@actorlog/stateful-engine/engine'
import { RETRY, retryOf } from '@actorlog/stateful-engine/handlers'
import type { Program } from '@actorlog/stateful-engine/program'
import { PROGRAM_OPTIONS, programSettings } from '@actorlog/stateful-engine/program'
import { checkState, isPlainObject, versioningOf } from '@actorlog/stateful-engine/state'
import {
  checkNamesLength,
  type NamedWriters,
  PROCESSOR_NAME,
  type WriterOptions,
  writersIn,
} from './declared/input-option.ts'
import { survey } from './declared/survey.ts'
import type {
  FilledInput,
  GivenOptions,
  Inputs,
  ReceivedKey,
  StateKey,
  StateResult,
  WindowOptions,
} from './options.ts'
import { ProcessorLogic } from './partition/processor-logic.ts'
import { checkNoCircle, type Declaration, encodeDeclaration } from './records/declaration.ts'
import type { RepartitionKey } from './records/repartition-record.ts'
import type { Windowing } from './records/windows.ts'
import type { KnownProcessor, ProcessorSettings, Steps, TableSettings } from './settings.ts'
import { prepareTopics } from './store/internal-topics.ts'

/** What `processor` returns and `system.run` takes. The type parameters are those of its `ProcessorReader`. */
export interface ProcessorDefinition<Key = unknown, Result = unknown, ListedKey = unknown>
  extends RunnableDefinition {
  /** The topics and limits that the system runs the processor with. @internal */
  readonly processor: {
    /** The first of the inputs. */
    readonly input: string
    readonly changelog: string
    readonly sessionTimeoutMs: number
    readonly hasState: boolean
  }
  /** The validated options. @internal */
  readonly settings: ProcessorSettings
  /** Carries the types for the compiler, and is never set. */
  readonly get?: {
    /** The type of the keys that `get` takes. */
    readonly key: Key
    /** The type of what `get` returns. */
    readonly result: Result
    /** The type of the keys that `states` gives. */
    readonly listedKey?: ListedKey
  }
}

type TableOption =
  | AnyTopic
  | string
  | (WriterOptions & {
      readonly topic: AnyTopic | string
      readonly timestamp?: TableSettings['timestamp'] | typeof CARRIED
      readonly history?: Duration
      readonly maxWait?: Duration
    })

type GivenSteps = Omit<Steps, 'timestamp'> & {
  readonly timestamp?: Steps['timestamp'] | typeof CARRIED
}

const CARRIED = 'carried'
const FUNCTIONS = [
  'timestamp',
  'keyBy',
  'state',
  'process',
  'join',
  'unmatched',
  'merge',
  'closed',
  'late',
  'invalid',
] as const
const DURATIONS = ['idleTimeout', 'maxClockSkew', 'expireAfter']
const KEYS = [
  'module',
  'input',
  'tables',
  'window',
  'version',
  'migrate',
  'constants',
  'on',
  'retry',
  ...PROGRAM_OPTIONS,
  ...DURATIONS,
  ...FUNCTIONS,
]
const INPUT_KEYS = ['topic', 'filledBy', 'noWaitFor']
const TOPICS = ['changelog', 'repartition', 'deadLetters'] as const
/** Nothing is skipped unless the user says so. */
const ENDLESS_RETRY = { ...RETRY, attempts: Number.MAX_SAFE_INTEGER }
const TOPIC_LENGTH_MAX = 249
const WINDOWS_PER_RECORD_MAX = 10_000
/** As Kafka Streams' commit.interval.ms with exactly_once_v2. */
const BACKLOG_COMMIT_MS = 100

/**
 * Defines a processor. Its name is that of its consumer group, and its state is in the topic `<name>-changelog`.
 *
 * @example
 * ```ts
 * const orders = topic('orders', { key: codec.string, value: codec.json<{ total: number }>() })
 * const revenue = processor('revenue', {
 *   input: orders,
 *   state: () => ({ sum: 0 }),
 *   process(state, record) {
 *     state.sum += record.value.total
 *   },
 * })
 * ```
 */
export function processor<
  const Input extends Inputs,
  State = undefined,
  Key extends RepartitionKey = never,
  Tables = unknown,
  Window extends WindowOptions | undefined = WindowOptions | undefined,
  On extends Handlers<never> = Record<never, never>,
>(
  name: string,
  options: GivenOptions<Input, State, Key, Tables, Window, On>,
): ProcessorDefinition<
  StateKey<NoInfer<Input>, NoInfer<Key>>,
  StateResult<NoInfer<State>, NoInfer<Window>>,
  ReceivedKey<NoInfer<Input>, NoInfer<Key>>
> {
  if (typeof name !== 'string' || !PROCESSOR_NAME.test(name))
    throw invalid(
      `The name of a processor has 1 to 239 of the characters a-z A-Z 0-9 . _ -, unlike '${name}'.`,
    )
  const subject = `The processor '${name}'`
  const owner = `the processor '${name}'`
  if (typeof (options?.process ?? options?.join) !== 'function')
    throw invalid(`${subject} needs the function 'process'.`)
  checkKeys(options, KEYS, subject)
  const takesAnyCarriedTime = options.timestamp === CARRIED
  const steps = stepsOf(options)
  for (const key of FUNCTIONS) {
    if (steps[key] !== undefined && typeof steps[key] !== 'function')
      throw invalid(`'${key}' of ${owner} must be a function.`)
    checkNoGenerator(steps[key], `'${key}' of ${owner}`)
  }
  const { module, window, expireAfter, idleTimeout = '5s', maxClockSkew = '1h' } = options
  const windowing = window && windowingOf(window)
  checkSteps(steps, windowing, subject)
  const hasState = steps.state !== undefined
  const handlers = handlersOf(options.on ?? {}, owner)
  const hasTimers = handlers.size > 0 || expireAfter !== undefined
  if (hasTimers && window !== undefined)
    throw invalid(`${subject} has 'on' or 'expireAfter', which are for a state without 'window'.`)
  if (!hasState && expireAfter !== undefined)
    throw invalid(`${subject} has 'expireAfter', but no 'state'.`)
  if (!hasState && (options.version ?? options.migrate) !== undefined)
    throw invalid(`${subject} has 'version' or 'migrate', but no 'state'.`)
  if (!hasState && options.constants !== undefined)
    throw invalid(`${subject} has 'constants', but no 'state'.`)
  const { changelog } = processorNames(name)
  const repartition = steps.keyBy && processorNames(name).repartition
  if ((repartition?.length ?? 0) > TOPIC_LENGTH_MAX)
    throw invalid(`${subject} has too long a name for the topic '${repartition}'.`)
  const { inputs, named } = inputsOf(options.input, owner)
  const tables = tablesOf(options.tables ?? {}, owner)
  const trimmed = repartition === undefined ? [] : [repartition]
  const declaration: Declaration = {
    inputs: [...inputs.map((topic) => topic.name), ...trimmed],
    writers: [...new Set([...named.values()].flatMap(({ names }) => names))],
    entities: [...new Set([...named.values()].flatMap(({ entities }) => entities))],
    fillers: [...new Set(tables.flatMap(({ fillers }) => fillers.map((it) => it.name)))],
    resultDelayMs: resultDelayOf(steps, windowing),
    hasOwnTime: steps.timestamp !== undefined,
  }
  const definedBefore = new Map([...named.values()].flatMap(({ defined }) => [...defined]))
  checkNamesLength([...declaration.writers, ...declaration.entities], owner)
  checkNoCircle(name, declaration.writers, (each) => definedBefore.get(each)?.writers)
  if (steps.join !== undefined && inputs.length !== 2)
    throw invalid(`${subject} has 'join', which needs two inputs: input: [Left, Right].`)
  const common = programSettings(options, owner, TOPICS)
  const settings: ProcessorSettings = {
    name,
    owner,
    inputs,
    writers: named,
    mustNameWriters: windowing !== undefined || hasTimers || tables.length > 0,
    declaration,
    definedBefore,
    tables,
    changelog,
    repartition,
    windowing,
    idleMs: wholeMs(idleTimeout, 'idleTimeout'),
    clockSkewMs: millisOf(maxClockSkew, 'maxClockSkew'),
    leadMsMax: options.maxClockSkew === undefined ? 0 : Number.POSITIVE_INFINITY,
    versioning: versioningOf(options, subject),
    steps,
    takesAnyCarriedTime,
    handlers,
    expireMs: expireAfter === undefined ? undefined : wholeMs(expireAfter, 'expireAfter'),
    retry: { ...retryOf(options.retry, ENDLESS_RETRY), outlastsOutages: true },
    topics: common.topics,
    isStateful: hasState || hasTimers || steps.join !== undefined,
    usesTime: (window ?? repartition) !== undefined || inputs.length + tables.length > 1,
  }
  // The order of records depends on their times, so nothing can wait for one.
  const timed = [...(settings.usesTime ? [steps] : []), ...tables]
  if (timed.some(({ timestamp }) => types.isAsyncFunction(timestamp)))
    throw invalid(`A 'timestamp' of ${owner} must return the time, and cannot be async.`)
  const { sessionTimeoutMs } = common
  const program: Program = {
    name,
    owner,
    inputs: declaration.inputs,
    memberData: encodeDeclaration(declaration),
    trimmed,
    lossless: trimmed,
    changelog,
    ...common,
    backlogCommitMs: BACKLOG_COMMIT_MS,
    // With `keyBy`, the partitions of the inputs do not decide where a state is.
    hasState: settings.isStateful && repartition === undefined,
    async prepare(client, topics) {
      if (hasState) checkState(() => steps.state?.(), settings.versioning, owner)
      // Processors that name each other by strings show their circle only in their groups.
      await survey(client, settings, declaration.writers)
      await prepareTopics(client, settings, topics)
      return undefined
    },
    start: (task) => ProcessorLogic.start(settings, task),
  }
  return {
    ...partitionActor(name, module, program),
    settings,
    processor: { input: settings.inputs[0].name, changelog, sessionTimeoutMs, hasState },
  }
}

/** The options themselves if they can be, since they may be an instance of a class, with private fields. */
function stepsOf(options: GivenSteps): Steps {
  return isOfFunctions(options) ? options : Object.create(options, { timestamp: {} })
}

function isOfFunctions(options: GivenSteps): options is Steps {
  return options.timestamp !== CARRIED
}

function checkSteps(steps: Steps, windowing: Windowing | undefined, subject: string): void {
  const isJoin = windowing !== undefined && 'isJoin' in windowing
  if (isJoin !== (steps.join !== undefined))
    throw invalid(`${subject} needs both 'join' and window: { within }, or neither.`)
  if (isJoin) {
    const other = (['process', 'state', 'merge', 'closed'] as const).find((it) => steps[it])
    if (other !== undefined) throw invalid(`${subject} has 'join', and so takes no '${other}'.`)
    return
  }
  if (steps.unmatched !== undefined) throw invalid(`${subject} has 'unmatched', but no 'join'.`)
  if (windowing === undefined && (steps.closed ?? steps.late) !== undefined)
    throw invalid(`${subject} has 'closed' or 'late', but no 'window'.`)
  if (steps.closed !== undefined && steps.state === undefined)
    throw invalid(`${subject} has 'closed', but no 'state'.`)
  const hasSessions = windowing !== undefined && 'gapMs' in windowing
  if (hasSessions && (steps.state === undefined || steps.merge === undefined))
    throw invalid(`${subject} needs 'state' and 'merge', since a record can join two sessions.`)
  if (!hasSessions && steps.merge !== undefined)
    throw invalid(`${subject} has 'merge', but no sessions: window: { gap }.`)
}

function handlersOf(on: object, owner: string): ProcessorSettings['handlers'] {
  if (typeof on !== 'object' || Object.values(on).some((each) => typeof each !== 'function'))
    throw invalid(`'on' of ${owner} takes an object of functions, which timers name.`)
  for (const [name, each] of Object.entries(on))
    checkNoGenerator(each, `The handler '${name}' of ${owner}`)
  return new Map(Object.entries(on))
}

/** The topics, and by their names the writers of those that have `filledBy` or `noWaitFor`. */
function inputsOf(
  input: Inputs,
  owner: string,
): { inputs: ProcessorSettings['inputs']; named: Map<string, NamedWriters> } {
  const what = `'input' of ${owner}`
  const named = new Map<string, NamedWriters>()
  const [first, ...others] = [input].flat().map((each) => {
    if (!hasInputOptions(each)) return topicOf(each, what)
    if (each.topic === undefined)
      throw invalid(`${what} takes { topic, filledBy }, but has no 'topic'.`)
    checkKeys(each, INPUT_KEYS, `An input of ${owner}`)
    const topic = topicOf(each.topic, `'topic' in ${what}`)
    named.set(topic.name, writersIn(each, `The input '${topic.name}' of ${owner}`))
    return topic
  })
  if (first === undefined) throw invalid(`${what} names no topic.`)
  if (new Set([first, ...others].map(({ name }) => name)).size <= others.length)
    throw invalid(`${what} names a topic twice.`)
  return { inputs: [first, ...others], named }
}

function hasInputOptions(input: AnyTopic | string | FilledInput): input is FilledInput {
  return typeof input === 'object' && input !== null && INPUT_KEYS.some((key) => key in input)
}

function resultDelayOf(steps: Steps, windowing: Windowing | undefined): number | undefined {
  if (windowing === undefined || (steps.closed ?? steps.unmatched) === undefined) return undefined
  return windowing.graceMs + ('gapMs' in windowing ? windowing.gapMs : 0)
}

function tablesOf(tables: object, owner: string): TableSettings[] {
  const entries: [string, TableOption][] = Object.entries(tables)
  if (!isPlainObject(tables) || (typeof tables['name'] === 'string' && 'value' in tables))
    throw invalid(
      `'tables' of ${owner} takes an object of topics, such as { customers: Customers }.`,
    )
  return entries.map(([name, table]) => {
    const what = `The table '${name}' of ${owner}`
    const given = typeof table === 'object' && table !== null && 'topic' in table
    const options = given ? table : { topic: table }
    checkKeys(options, [...INPUT_KEYS, 'timestamp', 'history', 'maxWait'], what)
    const { timestamp, history, filledBy = [], noWaitFor = [] } = options
    if (timestamp !== undefined && timestamp !== CARRIED && typeof timestamp !== 'function')
      throw invalid(`${what} has a 'timestamp' that is not a function.`)
    const named = [filledBy, noWaitFor].flat().length === 0 ? undefined : writersIn(options, what)
    return {
      name,
      topic: topicOf(options.topic, what),
      ...(typeof timestamp === 'function' && { timestamp }),
      takesAnyCarriedTime: timestamp === CARRIED,
      historyMs: history === undefined ? undefined : wholeMs(history, 'history'),
      maxWaitMs: limitOf(options.maxWait ?? Number.POSITIVE_INFINITY, 'maxWait'),
      fillers: named === undefined ? [] : fillersOf(named),
      writers: named,
    }
  })
}

/** With all that their definitions name, the furthest first. A processor that is given by its name has no inputs. */
function fillersOf({ names, defined }: NamedWriters): KnownProcessor[] {
  const fillers: KnownProcessor[] = []
  const visited = new Set<string>()
  const visit = (name: string): void => {
    if (visited.size === visited.add(name).size) return
    const { inputs = [], writers = [], entities = [] } = defined.get(name) ?? {}
    for (const writer of writers) visit(writer)
    fillers.push({ name, inputs, entities })
  }
  for (const name of names) visit(name)
  return fillers
}

function topicOf(topic: AnyTopic | string, what: string): AnyTopic {
  if (typeof topic === 'string') return { name: topic, key: codec.raw, value: codec.raw }
  if (typeof topic?.name === 'string') return topic
  throw invalid(`${what} takes a topic or its name.`)
}

function windowingOf(window: WindowOptions): Windowing {
  const forms =
    "'window' takes { size, advance, grace }; for sessions, { gap, grace }; for a join, { within, grace }."
  if (typeof window !== 'object') throw invalid(forms)
  checkKeys(window, ['size', 'advance', 'gap', 'within', 'grace'], "'window'")
  const graceMs = millisOf(window.grace ?? 0, 'grace')
  if (window.within !== undefined) {
    if ((window.size ?? window.advance ?? window.gap) !== undefined) throw invalid(forms)
    return { gapMs: wholeMs(window.within, 'within'), graceMs, isJoin: true }
  }
  if (window.gap !== undefined) {
    if ((window.size ?? window.advance) !== undefined) throw invalid(forms)
    return { gapMs: wholeMs(window.gap, 'gap'), graceMs }
  }
  const sizeMs = wholeMs(window.size, 'size')
  const advanceMs = wholeMs(window.advance ?? sizeMs, 'advance')
  if (advanceMs > sizeMs || sizeMs > advanceMs * WINDOWS_PER_RECORD_MAX)
    throw invalid(
      `A window's 'advance' is at most its 'size', and at least 1/${WINDOWS_PER_RECORD_MAX} of it.`,
    )
  return { sizeMs, advanceMs, graceMs }
}

function wholeMs(duration: Duration, option: string): number {
  const ms = millisOf(duration, option)
  if (Number.isInteger(ms) && ms > 0) return ms
  throw invalid(`'${option}' is a whole number of ms, at least 1.`)
}
