// Calls the `apply` of a durable actor under the guard of states. A new event is refused for a mistake; a stored one
// only gets a warning, since its journal must open.
import { inspect, types } from 'node:util'
import {
  ActorError,
  invalid,
  isNewState,
  isThenable,
  looksLikeState,
  readContents,
  StateGuard,
  unsharedState,
} from '@actorlog/runtime/actors'
import { EventSources } from './event-sources.ts'
import type { JournalSettings } from './replay.ts'

/** An `apply` whose results have passed trials on so many values returns such likenesses on purpose. */
const TRIED_VALUES_MAX = 200_000

const triedValues = new WeakMap<object, number>()

/** The guard of a definition's events. */
export function guardOf({ topic, name, constants }: JournalSettings): StateGuard {
  const owner = `the actor '${name}'`
  return StateGuard.of(topic, { owner, constants, states: 'applied', valuesPerCall: 1 })
}

/** In a replay. */
export function applyStored(
  settings: JournalSettings,
  state: unknown,
  event: unknown,
  time: number | undefined,
): void {
  const { apply } = settings
  const guard = guardOf(settings)
  const before = guard.before(state)
  const result = new EventSources(time).call(apply, state, event)
  guard.after({ handler: 'apply', state, before, result, resultIs: 'tolerated', holder: state })
}

/**
 * `decode` gives a new copy of the event. The result of an async `apply` is known only a microtask later, so its
 * mistake goes to `refuseLater`.
 */
export function applyNew(
  settings: JournalSettings,
  state: object,
  decode: () => unknown,
  sources: EventSources,
  refuseLater: (error: unknown) => void,
): void {
  const { apply, name, topic } = settings
  // On a copy, which it may go on changing after it is refused.
  if (types.isAsyncFunction(apply))
    checkFinished(tryOnCopy(settings, state, decode(), sources, refuseLater), name)
  const event = decode()
  const result = sources.call(apply, state, event)
  checkFinished(result, name)
  checkNoDraw(sources, name)
  if (result === event || !looksLikeState(result, state)) return
  // Only the contents from before a call tell a new state from a removed part, and few calls can afford to read them.
  if ((triedValues.get(topic) ?? 0) > TRIED_VALUES_MAX) return
  let mistake: unknown
  try {
    tryOnCopy(settings, state, decode(), sources, (error) => (mistake = error))
  } catch {
    // The event has changed the state in place, so that it does not fit a second time.
  }
  if (mistake !== undefined) throw mistake
}

/** After the call, so `apply` cannot catch the error, and a library's pool of bytes stays whole. */
function checkNoDraw({ draw }: EventSources, name: string): void {
  if (draw === undefined) return
  const text = `'apply' of the actor '${name}' has called ${draw}, so a restart would give another state. Draw the value in the handler, and put it into the event.`
  throw new ActorError('ACTOR_INVALID_STATE', text)
}

/** Calls `refuse` if `apply` returns a new state. Returns what `apply` returns. */
function tryOnCopy(
  { apply, name, topic }: JournalSettings,
  state: object,
  event: unknown,
  sources: EventSources,
  refuse: (error: unknown) => void,
): unknown {
  const copy = unsharedState(state)
  const { contents, count } = readContents(copy)
  const judge = (result: unknown): void => {
    if (result === event || !isNewState(result, copy, contents, 'unused'))
      return void triedValues.set(topic, (triedValues.get(topic) ?? 0) + count)
    const text = `'apply' of the actor '${name}' has returned a new state, which does not replace the state. Change the state in place, as with Object.assign(state, next), and return nothing.`
    refuse(new ActorError('ACTOR_INVALID_STATE', text))
  }
  const result = sources.call(apply, copy, event)
  // `checkFinished` refuses an `apply` that has rejected.
  if (isThenable(result)) result.then(judge, () => {})
  else judge(result)
  return result
}

/** An async `apply` that awaits nothing has finished when it returns. Only `inspect` tells that at once. */
function checkFinished(result: unknown, name: string): void {
  if (!(result instanceof Promise)) return
  const shown = inspect(result, { colors: false, depth: 0, customInspect: false })
  if (!/^Promise {\s*<(pending|rejected)>/.test(shown)) return
  // The error below stands for its outcome.
  Promise.resolve(result).catch(() => {})
  throw invalid(
    `'apply' of the actor '${name}' has awaited or rejected, but recovery cannot wait for it. Remove its 'async'.`,
  )
}
