// The spawn of a child, on its parent's thread or on another.
import { ActorError } from '../../errors.ts'
import { labelOf } from '../api/address.ts'
import { checkKeys, deciderOf, invalid } from '../api/options.ts'
import type { Ref } from '../api/ref.ts'
import { settingsOf } from '../api/spawn-settings.ts'
import { type AnyDefinition, type ChildOptions, checkIdentity } from '../definitions/definition.ts'
import { actorKey, addressOf, checkStoredValues, outlineOf } from '../definitions/keys.ts'
import { packReusable } from '../values/packed.ts'
import type { ActorParts, Child } from './cell.ts'
import type { Instance } from './instance.ts'
import { killChild } from './stopping.ts'

/** Does the work of `this.spawn` in a handler or hook. `instance` is the parent. */
export function spawnChild(
  instance: Instance,
  definition: AnyDefinition,
  id: string,
  options: ChildOptions & { input?: unknown },
): Ref {
  checkIdentity(definition, id)
  checkKeys(options, ['input', 'supervise', 'mailbox', 'worker', 'near'], "A child's spawn()")
  if (instance.isOver) throw instance.endedError()
  const parent = instance.cell
  const { name, behavior } = definition
  const key = actorKey(parent.parts.key, name, id)
  if (parent.host.childAt(key) !== undefined) {
    const text = `${labelOf(parent.parts.address)} already has the child ${labelOf({ name, id })}.`
    throw new ActorError('ACTOR_NAME_TAKEN', text)
  }
  // The parent's list has decided its thread, and has had the services opened there.
  const lacking = behavior.services?.find(
    (it) => !instance.definition.behavior.services?.includes(it),
  )
  if (lacking !== undefined)
    throw invalid(
      `The child '${name}' needs the service '${lacking.name}'. Add it to 'services' of its parent '${instance.definition.name}' too.`,
    )
  const { endpoint } = parent
  const settings = settingsOf(behavior, options)
  const address = addressOf(outlineOf(definition), id, settings, [{ worker: endpoint.index, key }])
  if (address.isDurable) checkStoredValues([options.input], "'input'")
  const input = packReusable(options.input, endpoint.refs, 'input')
  const parts = { key, address, settings, input, decide: deciderOf(options) }
  const child = addChild(instance, definition, parts, options)
  instance.undoLog?.undos.push(() => killChild(child))
  return child.ref
}

function addChild(
  instance: Instance,
  definition: AnyDefinition,
  parts: ActorParts,
  options: ChildOptions,
): Child {
  const parent = instance.cell
  const { host, endpoint } = parent
  if (options.worker !== undefined || options.near !== undefined) {
    const remote = host.openRemoteChildren()
    const worker = remote.threadOf(instance, definition, options)
    if (worker !== endpoint.index) return remote.spawn(parent, definition, parts, worker)
  }
  const child = host.add(parts, { parent })
  child.start(definition)
  return child
}
