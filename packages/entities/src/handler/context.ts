// `this` in the handlers of an entity: the part of a call that the user's code sees.

import type { AnyTopic, Duration, ProducerRecord, RawRecord, Topic } from '@actorlog/client'
import type {
  ActorDefinition,
  Broadcast,
  KeyContext,
  Ref,
  ServiceContext,
  ServiceDefinition,
  Tells,
} from '@actorlog/runtime/actors'
import {
  type AnyHandlers,
  type EntityTimer,
  type EntityTimers,
  TimerContext,
  type TimerSchedule,
} from '@actorlog/stateful-engine/handlers'
import {
  type EntityDefinition,
  type EntityRef,
  refOf,
  type ToldWorkflow,
  toldWorkflowOf,
  type WorkflowDefinition,
} from '@actorlog/stateful-engine/messages'
import type { HandlerCall } from './handler-call.ts'

/** `this` in the handlers of an entity. All that it does, except for asks, takes effect with the handler's commit. */
export interface EntityContext<On = AnyHandlers>
  extends EntityTimers<On, Duration | TimerSchedule>,
    ServiceContext,
    KeyContext {
  /** The id of this entity. */
  readonly id: string
  /** When the message was stored or the timer was due, in ms since 1970. It runs on while the handler awaits. */
  readonly now: number
  /** The number of this attempt at the message, counted from 1. */
  readonly attempt: number
  /** Aborted when the handler's outcome no longer counts: it took too long, or the partition has moved. */
  readonly signal: AbortSignal
  /** Another entity, or this one. */
  entity<Messages>(definition: EntityDefinition<Messages>, id: string): EntityRef<Messages>
  /** A run of a workflow, to start, signal or cancel it. */
  workflow<Input, Signals>(
    definition: WorkflowDefinition<Input, unknown, Signals>,
    id: string,
  ): ToldWorkflow<Input, Signals>
  /** Sends a record. A topic that does not exist is created. */
  send<K, V>(topic: Topic<K, V, unknown, unknown>, record: ProducerRecord<K, V>): void
  send(topic: string, record: RawRecord): void
  /** This entity's timer of that name. Setting it replaces the one that was set before. */
  timer(name: string): EntityTimer & EntityTimers<On, Duration | TimerSchedule>
  /** Deletes the state, and cancels the timers that were set so far. The next message finds a new state. */
  delete(): void
}

/** One for each attempt. */
export class HandlerContext extends TimerContext implements EntityContext {
  readonly id: string
  readonly #call: HandlerCall

  constructor(call: HandlerCall) {
    super()
    this.id = call.mail.id
    this.#call = call
  }

  /** For the handlers of a kind with an extension. */
  static callOf(context: HandlerContext): HandlerCall {
    return context.#call
  }

  get now(): number {
    return this.#call.now
  }

  get attempt(): number {
    return this.#call.mail.attempts + 1
  }

  get signal(): AbortSignal {
    return this.#call.signal
  }

  entity<Messages>(definition: EntityDefinition<Messages>, id: string): EntityRef<Messages> {
    return refOf(this.#call, definition, id)
  }

  workflow<Input, Signals>(
    definition: WorkflowDefinition<Input, unknown, Signals>,
    id: string,
  ): ToldWorkflow<Input, Signals> {
    return toldWorkflowOf(definition, id, {
      tell: (message, args) => this.#call.tell({ kind: definition.entity, id }, message, args),
      newToken: () => this.#call.newToken(),
    })
  }

  actor<Messages>(definition: ActorDefinition<Messages>, key: string): Ref<Messages> {
    return this.#call.openActorMessages().actor(definition, key)
  }

  publish<Messages>(broadcast: Broadcast<Messages>, key?: string): Tells<Messages> {
    return this.#call.openActorMessages().publish(broadcast, key)
  }

  send(topic: AnyTopic | string, record: ProducerRecord<unknown, unknown>): void {
    this.#call.send(topic, record)
  }

  service<Value, Settings>(definition: ServiceDefinition<Value, Settings>): Value {
    const { thread, program } = this.#call.task
    return thread.userServices.get(program, definition)
  }

  delete(): void {
    this.#call.delete()
  }

  protected timerHost(): HandlerCall {
    return this.#call
  }
}
