// `actor()` with the options that make it durable.
import type { AnyTopic, Duration, Topic } from '@actorlog/client'
import {
  type ActorDefinition,
  type ActorOptions,
  checkInteger,
  checkNoGenerator,
  type Handlers,
  type HookThis,
  invalid,
  type MessagesOf,
  actor as plainActor,
  streamsOf,
} from '@actorlog/runtime/actors'
import type { TopicOptions } from '@actorlog/stateful-engine/cluster'
import type { VersionOptions } from '@actorlog/stateful-engine/state'
import * as onDemand from './on-demand.ts'
import { SNAPSHOT_EVERY } from './snapshot-schedule.ts'

/** What makes an actor durable. Its state must be an object that structuredClone copies without loss. */
export interface DurableOptions<State, Event> extends VersionOptions<State> {
  /** The topic of the events, by name or with a codec for them; created if it is missing. Many actors can share it. */
  readonly journal?: string | AnyTopic
  /**
   * Changes the state by one event, live and in recovery; handlers then change it only through `this.persist(event)`.
   * Without `apply`, handlers change the state directly, and each new state is written whole.
   */
  readonly apply?: (state: NoInfer<State>, event: Event) => void
  /**
   * The number of events between two snapshots. By default it is 100, and grows with the size of the state.
   * With `Infinity`, no snapshot is stored or used.
   */
  readonly snapshotEvery?: number
  /** The replicas and settings with which the journal and its snapshot topic are created. */
  readonly topics?: TopicOptions<'snapshots'>
  /** The brokers abort a commit that takes longer. Default 10 s. */
  readonly transactionTimeout?: Duration
}

/**
 * Defines an actor. Nothing runs until it is spawned.
 *
 * @example
 * ```ts
 * const counter = actor('counter', {
 *   state: () => ({ count: 0 }),
 *   on: {
 *     add(state, amount: number) {
 *       state.count += amount
 *       return state.count
 *     },
 *   },
 * })
 * await using system = await System.start()
 * const visits = await system.spawn(counter, 'visits')
 * console.log(await visits.ask.add(2))
 * ```
 */
export function actor<
  State,
  On extends Handlers<never>,
  Input = undefined,
  Event = unknown,
  Strict extends boolean = false,
>(
  name: string,
  options: DurableOptions<State, Event> &
    ActorOptions<State, On, Input, NoInfer<Event>, Strict> &
    HookThis<On, Event, Strict>,
): ActorDefinition<MessagesOf<On>, Input>
export function actor<State, On extends Handlers<never>, Input, Event>(
  name: string,
  options: DurableOptions<State, Event> & ActorOptions<State, On, Input, Event>,
): ActorDefinition<MessagesOf<On>, Input> {
  const {
    journal,
    apply,
    snapshotEvery = SNAPSHOT_EVERY,
    version,
    migrate,
    constants,
    topics = {},
    transactionTimeout,
    ...rest
  } = options ?? {}
  const definition = plainActor<State, On, Input, Event>(name, rest)
  if (journal === undefined) {
    if (apply !== undefined || 'snapshotEvery' in options)
      throw invalid(`The actor '${name}' has 'apply' or 'snapshotEvery', but no 'journal'.`)
    if ((version ?? migrate) !== undefined)
      throw invalid(`The actor '${name}' has 'version' or 'migrate', but no 'journal'.`)
    if ((options.topics ?? transactionTimeout) !== undefined)
      throw invalid(`The actor '${name}' has 'topics' or 'transactionTimeout', but no 'journal'.`)
    if (constants !== undefined)
      throw invalid(`The actor '${name}' has 'constants', but no 'journal'.`)
    return definition
  }
  const topic: Partial<Topic<unknown, unknown>> =
    typeof journal === 'string' ? { name: journal } : { ...journal }
  if (typeof topic.name !== 'string' || topic.name === '')
    throw invalid(`'journal' of the actor '${name}' takes a topic or its name.`)
  if (options.state === undefined) throw invalid(`The durable actor '${name}' needs 'state'.`)
  if (apply !== undefined && typeof apply !== 'function')
    throw invalid(`'apply' of the actor '${name}' must be a function.`)
  checkNoGenerator(apply, `'apply' of the actor '${name}'`)
  const [stream] = streamsOf(definition.behavior.on)
  if (stream !== undefined)
    throw invalid(
      `The handler '${stream}' of the durable actor '${name}' is a generator, whose items would leave before their commit. Return an array, or put a plain actor in front of it.`,
    )
  if (snapshotEvery !== Number.POSITIVE_INFINITY) checkInteger(snapshotEvery, 'snapshotEvery', 1)
  onDemand.checkTopicOptions(topics, `the actor '${name}'`, ['snapshots'])
  const versioning = onDemand.versioningOf(options, `The actor '${name}'`)
  const settings = {
    name,
    topic: { ...topic, name: topic.name },
    apply,
    snapshotEvery,
    spacesSnapshots: options.snapshotEvery === undefined,
    topics,
    transactionTimeoutMs: onDemand.transactionTimeoutOf(transactionTimeout),
    ...versioning,
  }
  return {
    ...definition,
    constants,
    topicNames: [topic.name],
    openJournal: (thread, owner) => new onDemand.LogJournal(thread, owner, settings),
  }
}
