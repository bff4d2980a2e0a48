// The actors of the runtime that stand for a defined actor. Its cell starts, fails and stops like any other actor; a
// guardian above each cell of the system turns an escalation into a stop, where it would otherwise end the thread.
import type { Actor, AnyRef, MessageOf, Signal } from '../actor.ts'
import type { Context } from '../context.ts'
import { ActorError } from '../errors.ts'
import { type ActorKind, actorKind } from '../kinds.ts'
import type { AnyDefinition } from './definition.ts'
import { type CellOperations, HandlerContext, type Spawner } from './handler-context.ts'
import type { HostedActor, Instance } from './hosted-actor.ts'
import { supervisionOf } from './options.ts'

/** The props of a cell and of its guardian; they never leave their thread. */
export interface CellProps {
  readonly host: Spawner
  readonly actor: HostedActor
  readonly definition: AnyDefinition
}

interface CellProtocol {
  run(message: object): void
  fail(message: { readonly cell: Cell; readonly error: unknown; readonly escalates: boolean }): void
  timer(message: { readonly due: () => void }): void
}

class Cell implements Actor<CellProtocol> {
  readonly #props: CellProps
  readonly #children = new Map<AnyRef, HostedActor>()

  constructor(props: CellProps) {
    this.#props = props
  }

  receive(message: MessageOf<CellProtocol>, context: Context<CellProtocol>): void {
    if (message.type === 'run') this.#props.actor.run()
    else if (message.type === 'timer') message.due()
    // The runtime keeps a mailbox across a restart, so the failure may be that of an earlier instance.
    else if (message.cell === this) {
      const error = new ActorError('ACTOR_FAILED', 'A handler threw.', { cause: message.error })
      this.#props.actor.ending.handOver()
      if (message.escalates) context.escalate(error)
      throw error
    }
  }

  signal(signal: Signal<CellProtocol>, context: Context<CellProtocol>): void {
    const { actor, definition } = this.#props
    if (signal.type === 'started') void actor.begin(definition, this.#instanceOf(context))
    if (signal.type === 'stopping') actor.end()
    if (signal.type !== 'terminated') return
    this.#children.get(signal.ref)?.finish()
    this.#children.delete(signal.ref)
  }

  #instanceOf(context: Context<CellProtocol>): Instance {
    const { host, actor, definition } = this.#props
    const schedule = (): void => void context.tell(context.self, { type: 'run' })
    const operations: CellOperations = {
      state: () => instance.state,
      spawn: (child, childDefinition) => {
        const ref = spawnCell(context, { host, actor: child, definition: childDefinition })
        this.#children.set(ref, child)
      },
      startTimer: (key, afterMs, due) => {
        // The runtime counts from the start of its last turn, and sets its clock only at the end of a turn.
        const lagMs = context.doors.clock.now() - context.now
        context.startTimer(key, afterMs + lagMs, { type: 'timer', due })
        schedule()
      },
      cancelTimer: (key) => context.cancelTimer(key),
    }
    const handlerContext = new HandlerContext(host, actor, definition, operations)
    const instance: Instance = {
      context: handlerContext,
      state: undefined,
      schedule,
      pause: (delayMs) =>
        new Promise((resolve) => operations.startTimer('pause', delayMs, resolve)),
      fail: (error, escalates) =>
        void context.tell(context.self, { type: 'fail', cell: this, error, escalates }),
      replace: () => {
        for (const child of [...this.#children.keys()].reverse()) context.stop(child)
        actor.end()
        return () => void actor.begin(definition, this.#instanceOf(context))
      },
      stop: () => context.stop(context.self),
      end: () => HandlerContext.end(handlerContext),
    }
    return instance
  }
}

function spawnCell<Self>(context: Context<Self>, props: CellProps): AnyRef {
  const supervision = supervisionOf(props.actor.parts.settings.supervise)
  const ref = context.spawn(cell, props, { supervision })
  props.actor.cell = ref
  context.watch(ref)
  return ref
}

/** The kind of all defined actors. */
export const cell: ActorKind<CellProtocol, CellProps> = actorKind<CellProtocol, CellProps>({
  name: 'cell',
  create: (props) => new Cell(props),
  // Its own messages only, and none may be refused.
  mailbox: { capacity: Number.POSITIVE_INFINITY },
})

/** The parent of a cell that the system has spawned. */
export const guardian: ActorKind<object, CellProps> = actorKind<object, CellProps>({
  name: 'guardian',
  supervision: { onFailure: 'stop' },
  create: (props) => ({
    receive: () => {},
    signal: (signal: Signal<object>, context: Context<object>) => {
      if (signal.type === 'started' && !props.actor.isGone) spawnCell(context, props)
      else if (signal.type === 'stopping') props.actor.finish()
      else context.stop(context.self)
    },
  }),
})
