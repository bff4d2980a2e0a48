// The further calls of a durable actor's `state`: the second, whose result the journal compares with the first, and
// those after a refusal. What they start through their context, and their tells, have no effect: the first call has
// done the same.
import type { Ref } from '../../api/ref.ts'
import type { AnyDefinition, Timer } from '../../definitions/definition.ts'
import type { Journal } from '../../definitions/extension.ts'
import { Outbox } from '../../delivery/outbox.ts'
import type { Endpoint } from '../../thread/endpoint.ts'
import { HandlerContext } from '../handler-context.ts'
import type { Instance } from '../instance.ts'
import { killChild } from '../stopping.ts'
import { callHook, inputOf } from '../user-code.ts'

/** Long enough for `Date.now()` to change. */
const CLOCK_TICK_MS = 2
const IDLE_TIMER: Timer = { cancel() {} }

/** By thread, the definitions whose `state` has given equal results at two times. */
const timeless = new WeakMap<Endpoint, WeakSet<AnyDefinition>>()

class SecondContext extends HandlerContext {
  /** The children that this call had to spawn, as those of the first have stopped. */
  readonly spawned = new Set<Ref>()
  /** Those that the first call has spawned, in order. */
  readonly #children: Ref[]

  constructor(instance: Instance) {
    super(instance)
    this.#children = [...(instance.cell.children ?? [])].map(({ ref }) => ref)
  }

  override spawn(...args: Parameters<HandlerContext['spawn']>): Ref {
    const known = this.child(args[0], args[1]) ?? this.#children.shift()
    if (known !== undefined) return known
    const ref = super.spawn(...args)
    this.spawned.add(ref)
    return ref
  }

  override watch(): void {}

  override subscribe(): void {}

  override after(): Timer {
    return IDLE_TIMER
  }

  override every(): Timer {
    return IDLE_TIMER
  }
}

/** Throws if the journal refuses the two results. */
export async function checkState(instance: Instance, journal: Journal): Promise<void> {
  const { cell, definition } = instance
  const { compares } = journal
  if (compares === 'nothing') return
  const known = timeless.get(cell.endpoint) ?? new WeakSet()
  timeless.set(cell.endpoint, known)
  // Otherwise a `state` that reads the clock would be refused only by chance.
  if (compares === 'values' && !known.has(definition)) await instance.pause(CLOCK_TICK_MS)
  journal.checkInitial(instance.state, await stateAgain(instance))
  known.add(definition)
}

/** Another result of `state`. */
export async function stateAgain(instance: Instance): Promise<unknown> {
  const { cell, definition } = instance
  const context = new SecondContext(instance)
  const outbox = new Outbox()
  try {
    const again = (): unknown => definition.behavior.state?.call(context, inputOf(cell), context)
    return await callHook(cell, 'state', outbox, again)
  } finally {
    outbox.discard()
    for (const child of cell.children ?? []) if (context.spawned.has(child.ref)) killChild(child)
  }
}
