// Calls the `apply` of a durable actor under the guard of states, live and in a replay.
import { types } from 'node:util'
import { isThenable, StateGuard } from '@actorlog/runtime/actors'
import type { JournalSettings } from './replay.ts'

const VALUES_PER_EVENT = 4

const guards = new WeakMap<JournalSettings, StateGuard>()

function guardOf(settings: JournalSettings): StateGuard {
  const known = guards.get(settings)
  if (known !== undefined) return known
  const owner = `the actor '${settings.name}'`
  const guard = StateGuard.of(settings.topic, {
    owner,
    states: 'applied',
    valuesPerCall: VALUES_PER_EVENT,
  })
  guards.set(settings, guard)
  return guard
}

/** The state that a recovery begins with, from what `state` has returned. */
export function initialState(
  settings: JournalSettings,
  created: object,
  further?: () => unknown,
): object {
  const guard = guardOf(settings)
  // Most states begin with numbers and empty lists, and need no further call.
  if (further && Object.values(created).some(hasContents))
    guard.compareWith(() => furtherState(settings, further))
  return guard.initial(created)
}

/** Each replay of events begins with the result of `state`, so that function can be called again. */
function furtherState({ apply }: JournalSettings, further: () => unknown): unknown {
  if (apply === undefined) return undefined
  try {
    const created = further()
    return isThenable(created) ? void created.then(undefined, () => {}) : created
  } catch {
    // It needs more of its `this`. The second state then shows the constants.
    return undefined
  }
}

function hasContents(value: unknown): boolean {
  if (types.isMap(value) || types.isSet(value)) return value.size > 0
  return typeof value === 'object' && value !== null && Object.keys(value).length > 0
}

/** Returns what `apply` returns. */
export function applyEvent(
  settings: JournalSettings,
  state: unknown,
  event: unknown,
  age: 'new' | 'stored',
): unknown {
  const { apply } = settings
  if (apply === undefined) return undefined
  const guard = guardOf(settings)
  const before = guard.before(state)
  const result: unknown = apply(state, event)
  const resultIs = age === 'new' && result !== event ? 'unused' : 'tolerated'
  guard.after({ handler: 'apply', state, before, result, resultIs })
  if (age === 'new' && isThenable(result)) {
    result.then(
      (value) =>
        guard.after({
          handler: 'apply',
          state,
          before: undefined,
          result: value,
          resultIs: 'tolerated',
        }),
      // `persist` refuses an event whose `apply` has rejected.
      () => {},
    )
  }
  return result
}
