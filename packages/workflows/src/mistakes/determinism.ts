// For `withSystem`: finds a step that sets a variable of the function. The function is replayed, and must have the same
// value in it.
import { ActorError } from '@actorlog/runtime/actors'
import type { Changes } from '../decisions/changes.ts'
import { type LiveRun, replayCalls, storedRunOf } from '../replay/replay.ts'
import type { WorkflowSettings } from '../settings.ts'
import { variablesOf } from './step-variables.ts'

/** By the function of a step: the variables that have changed during its attempts. */
const changed = new WeakMap<object, string[]>()
/** By workflow: the sources of steps, each with a variable that a replay has shown to be the same. */
const cleared = new WeakMap<WorkflowSettings, Set<string>>()

/** Notes the variables that change until its result is called. */
export function watchVariables(work: object): () => void {
  const before = variablesOf(work)
  return () => {
    const after = before.size === 0 ? before : variablesOf(work)
    const names = [...after.keys()].filter((name) => after.get(name) !== before.get(name))
    changed.set(work, [...new Set([...(changed.get(work) ?? []), ...names])])
  }
}

/** Before the function's new calls are taken. Returns the error for the test. */
export async function checkVariables(
  changes: Changes,
  live: LiveRun,
): Promise<ActorError | undefined> {
  const { settings } = changes.run
  const call = live.execution.delivered
  if (call?.type !== 'step' || !changed.get(call.work)?.length) return undefined
  const source = `${call.work}`
  const packed = source.replace(/\s/g, '')
  const known = cleared.get(settings) ?? new Set()
  const outside = variablesOf(settings.run)
  const rest = `${settings.run}`.replace(source, '').match(/[\w$]+/g) ?? []
  const matters = (name: string): boolean => {
    // One that only the step uses, such as a counter of its attempts, is harmless. A helper's source is not known.
    const uses = rest.filter((word) => word === name).length
    const isCounted = [`${name}++`, `++${name}`, `${name}--`].some((it) => packed.includes(it))
    const isShared = uses > 1 || (uses === 0 && !isCounted)
    const isCache = [`${name}??=`, `${name}||=`, `(!${name})`].some((it) => packed.includes(it))
    return isShared && !isCache && !outside.has(name) && !known.has(name + source)
  }
  const names = changed.get(call.work)?.filter(matters) ?? []
  changed.delete(call.work)
  if (names.length === 0) return undefined
  const ours = variablesOf(call.work)
  // A variable that has decided the way since makes the replay fail, which is the same mistake.
  const other = (await replayCalls(settings, storedRunOf(changes)))?.execution.delivered
  const its = other?.type === 'step' ? variablesOf(other.work) : undefined
  const lost = names.find((name) => its?.get(name) !== ours.get(name))
  for (const name of lost === undefined ? names : [])
    cleared.set(settings, known.add(name + source))
  if (lost === undefined) return undefined
  const text = `The step '${call.name}' of ${changes.label} changes the variable '${lost}'. A replay after a crash or a wait skips the step, and so loses that. Return the value from the step, and set the variable outside it.`
  return new ActorError('ACTOR_NOT_DETERMINISTIC', text)
}
