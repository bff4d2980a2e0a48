// Holds a run whose function has drawn random bytes or numbers that a replay would not get again.
import { holdError } from '@actorlog/stateful-engine/handlers'
import type { WorkflowSettings } from '../settings.ts'

/** Beyond so many runs of one definition, the oldest is forgotten. */
const REMEMBERED_MAX = 10_000

/**
 * By definition and token: the call that has held a run. That draw may have filled a pool, as nanoid's does. The run's
 * next attempt would take its bytes from there unseen, so the run stays held for as long as this code has it.
 */
const held = new WeakMap<WorkflowSettings, Map<string, string>>()

/** The call for which this definition has held the run before. */
export function earlierDraw(settings: WorkflowSettings, token: string): string | undefined {
  return held.get(settings)?.get(token)
}

/** Remembers the draw, and returns the error of the hold. */
export function holdForDraw(settings: WorkflowSettings, token: string, call: string): Error {
  const calls = held.get(settings) ?? new Map<string, string>()
  held.set(settings, calls.set(token, call))
  if (calls.size > REMEMBERED_MAX) for (const oldest of calls.keys().take(1)) calls.delete(oldest)
  const text = `The function has called ${call}, whose result would be another in a replay. Libraries such as nanoid, ulid and uuid make such calls. Let a step return the value, as in await this.step('id', () => nanoid()), or use this.uuid(). For a logger, use this.log().`
  return holdError('journal', text)
}
