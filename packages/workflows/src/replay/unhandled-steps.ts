// Finds the steps and children whose errors nothing has handled. Only Node knows that of an async function's promise,
// and the live function may handle a rejection after Node has announced it. So a trial replay shows which are left at
// the end.

import { traceHandler } from '@actorlog/runtime/actors'
import type { Changes } from '../decisions/changes.ts'
import { hasGivenUp } from '../decisions/failed-runs.ts'
import { causesOf } from '../store/final-errors.ts'
import type { Entry } from '../store/records.ts'
import { type LiveRun, replay, storedRunOf } from './replay.ts'

/** `pause` lasts until Node has announced the rejections. */
export async function unhandledSteps(
  changes: Changes,
  { execution }: LiveRun,
  pause: () => Promise<void>,
): Promise<Entry[]> {
  const { settings, id, state } = changes.run
  const failsRun = (entry: Entry): boolean =>
    hasGivenUp(entry) && (entry.type === 'step' || state.hasStrictRules === true)
  if (![...execution.failedSteps.keys()].some(failsRun)) return []
  const errors: unknown[] = []
  const origin = { name: settings.name, id, handler: 'trial', input: '' }
  const report = (event: object): void => void errors.push(Object(event).error)
  const trial = await (traceHandler({ report }, origin, () =>
    replay(settings, storedRunOf(changes)),
  ) as Promise<LiveRun>)
  await pause()
  const { races, failedSteps } = trial.execution
  for (const [{ total, isCaught }, error] of races.errors)
    if (total === 0 && !isCaught) errors.push(error)
  const causes = new Set(causesOf(...errors))
  return [...failedSteps].flatMap(([entry, error]) =>
    causes.has(error) && failsRun(entry) ? entry : [],
  )
}
