// `entity()`: a kind of entity as a definition. It is the definition of the actor that runs one of its partitions.
import type { Duration } from '@actorlog/client'
import {
  checkInteger,
  checkKeys,
  type Handlers,
  invalid,
  type MessagesOf,
  millisOf,
} from '@actorlog/runtime/actors'
import { partitionActor } from '@actorlog/stateful-engine/engine'
import type { EntityRetryOptions } from '@actorlog/stateful-engine/handlers'
import type { EntityDefinition } from '@actorlog/stateful-engine/messages'
import { checkKind, namesOf, WAITING_MAX } from '@actorlog/stateful-engine/messages'
import {
  PROGRAM_OPTIONS,
  type ProgramOptions,
  programSettings,
} from '@actorlog/stateful-engine/program'
import { checkState, type VersionOptions, versioningOf } from '@actorlog/stateful-engine/state'
import type { EntityContext } from './handler/context.ts'
import { EntityLogic, type Extend } from './partition/entity-logic.ts'
import { type EntityHandlerOptions, type EntitySettings, handlersOf } from './settings.ts'

/**
 * The `this` that knows the handlers. As a conditional type it counts only once they are inferred: until then, a
 * handler whose result depends on `this` would make the compiler settle on no handlers at all.
 */
type CheckedThis<On> = [On] extends [never] ? unknown : ThisType<EntityContext<On>>

/** The parts of a kind of entity. */
export interface EntityOptions<State, On>
  extends VersionOptions<State>,
    ProgramOptions<'inbox' | 'changelog' | 'replies' | 'deadLetters'> {
  /** The file that exports the definition, as `import.meta.url` or `__filename`. Worker threads import it. */
  readonly module?: string | URL
  /** Creates the state of an entity that has none: an object that structuredClone copies without loss. */
  readonly state?: () => State
  /** One message at a time for each entity. A handler changes the state in place; if it throws, nothing changes. */
  readonly on: On & Handlers<NoInfer<State>> & CheckedThis<NoInfer<On>> & ThisType<EntityContext>
  /** The most threads that can share the kind. It counts only when the topics are created. Default 8. */
  readonly partitions?: number
  /** The most entities of one partition that are busy at once, apart from those that a handler asks. Default 5,000. */
  readonly concurrency?: number
  /**
   * How a tell or a timer is tried again when its handler throws. By default that goes on for an hour, with a pause of
   * 100 ms that doubles up to 30 s. The entity's later messages wait meanwhile.
   */
  readonly retry?: EntityRetryOptions
  /** Options for single handlers, by their names. */
  readonly handlers?: { readonly [Name in keyof NoInfer<On>]?: EntityHandlerOptions }
  /**
   * How long a message for a handler that this code lacks waits for newer code, and its entity with it. Default 1 h.
   */
  readonly waitForHandler?: Duration
  /** How long an overdue timer waits for the tells of other entities that are catching up too. Default 5 s. */
  readonly grace?: Duration
  /** How long after its call an idempotency key is known. Default 24 h. */
  readonly keepIdempotencyKeys?: Duration
}

const KEYS = [
  'module',
  'state',
  'on',
  'partitions',
  'concurrency',
  'retry',
  'handlers',
  'waitForHandler',
  'grace',
  'keepIdempotencyKeys',
  ...PROGRAM_OPTIONS,
  'version',
  'migrate',
  'constants',
]
const TOPICS = ['inbox', 'changelog', 'replies', 'deadLetters'] as const
// The name is part of its topics' names.
export const NAME: RegExp = /^[a-zA-Z0-9._-]{1,200}$/
export const PARTITIONS = 8
const PARTITIONS_MAX = 1000
const CONCURRENCY = 5000
const OFFSET_INTERVAL_MS = 1000

/**
 * Defines a kind of entity. An entity exists by its id; a process that calls `system.run` handles its messages.
 *
 * @example
 * ```ts
 * const cart = entity('cart', {
 *   state: () => ({ items: [] as string[] }),
 *   on: {
 *     add(state, item: string) {
 *       return state.items.push(item)
 *     },
 *   },
 * })
 * await using system = await System.start({ cluster })
 * await system.run(cart)
 * console.log(await system.entity(cart, 'cart-1').ask.add('tea'))
 * ```
 */
export function entity<State extends object, On extends Handlers<never>>(
  name: string,
  options: EntityOptions<State, On>,
): EntityDefinition<MessagesOf<On>> {
  if (typeof name !== 'string' || !NAME.test(name))
    throw invalid(
      `The name of an entity has 1 to 200 of the characters a-z A-Z 0-9 . _ -, unlike '${name}'.`,
    )
  return defineKind(name, options, `entity '${name}'`)
}

/** `label` follows 'the' in errors. */
export function defineKind<State extends object, On extends Handlers<never>>(
  name: string,
  options: EntityOptions<State, On>,
  label: string,
  extend?: Extend,
  untraced: readonly string[] = [],
): EntityDefinition<MessagesOf<On>> {
  const owner = `The ${label}`
  if (typeof options?.on !== 'object' || options.on === null || options.on instanceof Promise)
    throw invalid(`${owner} needs 'on', an object of handlers.`)
  checkKeys(options, KEYS, owner)
  const { module, state = () => ({}), partitions = PARTITIONS } = options
  const { waitForHandler = '1h', grace = '5s' } = options
  const { keepIdempotencyKeys = '24h', concurrency = CONCURRENCY } = options
  const handlers = handlersOf(options, owner)
  if (typeof state !== 'function') throw invalid(`${owner} has a 'state' that is not a function.`)
  checkInteger(partitions, 'partitions', 1, PARTITIONS_MAX)
  checkInteger(concurrency, 'concurrency', 1, WAITING_MAX)
  const program = programSettings(options, owner, TOPICS)
  const messages = [...handlers.keys()]
  const reads = messages.filter((message) => handlers.get(message)?.isReadOnly)
  const kind = { name, partitions, messages, reads, untraced, topics: program.topics }
  const settings: EntitySettings = {
    kind,
    handlers,
    state,
    versioning: versioningOf(options, owner),
    concurrency,
    waitForHandlerMs: millisOf(waitForHandler, 'waitForHandler'),
    graceMs: millisOf(grace, 'grace'),
    keepKeysMs: millisOf(keepIdempotencyKeys, 'keepIdempotencyKeys'),
  }
  const { group, inbox, changelog, replies } = namesOf(name)
  const definition = partitionActor(name, module, {
    name: group,
    owner: `the ${label}`,
    inputs: [inbox],
    trimmed: [inbox],
    changelog,
    replies,
    offsetIntervalMs: OFFSET_INTERVAL_MS,
    ...program,
    hasState: true,
    async prepare(client) {
      checkState(state, settings.versioning, `the ${label}`)
      return await checkKind(client, kind)
    },
    start: (task) => new EntityLogic(task, settings, extend),
  })
  return { ...definition, entity: kind }
}
