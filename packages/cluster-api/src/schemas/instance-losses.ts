// Says which instances the codecs of Avro and Protobuf write: those whose data is in the fields that the codec reads.
// An instance that gives no field must show that it is empty, or the schema's defaults would stand in for its data.

import { inheritedDataOf } from '@actorlog/client'
import { hiddenDataOf } from '@actorlog/io-node/hidden-data'
import { isPlainPrototype } from '@actorlog/io-node/plain-prototype'
import type { InstanceTarget } from '@actorlog/record-schemas'

/** What would be lost, and what to do; undefined if the instance is written whole. */
export function lossOfInstance(instance: object, target: InstanceTarget): string | undefined {
  if (isPlainPrototype(Object.getPrototypeOf(instance))) return undefined
  const reason = reasonOf(instance, target)
  if (reason === undefined) return undefined
  const name = instance.constructor?.name || 'a class'
  return `an instance of ${name} would lose data, as ${reason}; write plain data`
}

function reasonOf(instance: object, { kind, names }: InstanceTarget): string | undefined {
  if (kind === 'map') return hiddenDataOf(instance) ?? inheritedDataOf(instance)
  if (kind === 'record') return lossOfRecord(instance, names)
  if (Object.keys(instance).length > 0) return hiddenDataOf(instance)
  return dataOfEmpty(instance, names)
}

/** Avro reads a field by its name, and so also through a getter or from the prototype. */
function lossOfRecord(instance: object, names: readonly string[]): string | undefined {
  const declared = names.filter((name) => name in instance && !(name in Object.prototype))
  if (declared.length === 0) {
    // The class of a record without fields may have methods, as that of avsc has.
    return names.length > 0 ? dataOfEmpty(instance, names) : shownDataOf(instance)
  }
  const given = declared.filter((name) => Reflect.get(instance, name) !== undefined)
  const shown = shownByToJson(instance)
  const lost =
    given.length === 0 ? shown[0] : shown.find((it) => names.includes(it) && !given.includes(it))
  return lost === undefined ? undefined : `only its method 'toJSON' gives '${lost}'`
}

/** A generated class shows that an instance is empty by its `toJSON`, or by its defaults for the schema's fields. */
function dataOfEmpty(instance: object, names: readonly string[]): string | undefined {
  const shown = shownDataOf(instance)
  if (shown !== undefined) return shown
  const isGenerated =
    'toJSON' in instance || names.some((name) => name in instance && !(name in Object.prototype))
  const hasMembers = inheritedMembers(instance).some(([name, { value }]) =>
    typeof name === 'string' ? name !== 'constructor' : typeof value === 'function',
  )
  return isGenerated || !hasMembers ? undefined : 'it has no public field'
}

/** For an instance without fields of its own. */
function shownDataOf(instance: object): string | undefined {
  const own = Reflect.ownKeys(instance).find((key) => Reflect.get(instance, key) !== undefined)
  if (own !== undefined) return `its property '${String(own)}' is no public field`
  for (const [name, { get, value }, holder] of inheritedMembers(instance)) {
    if (typeof name === 'symbol') continue
    if (get !== undefined && get.call(instance) !== undefined)
      return `only its getter '${name}' gives a value`
    // The prototype of a class holds defaults. Another object that is used as a prototype holds data.
    if (value && typeof value !== 'function' && !Object.hasOwn(holder, 'constructor'))
      return `its prototype holds '${name}'`
  }
  const [name] = shownByToJson(instance)
  return name === undefined ? undefined : `only its method 'toJSON' gives '${name}'`
}

/** The names for which `toJSON` gives something. A result that is no object counts as the field `value`. */
function shownByToJson(instance: object): string[] {
  if (!('toJSON' in instance) || typeof instance.toJSON !== 'function') return []
  const json: unknown = instance.toJSON()
  const fields = typeof json === 'object' && json !== null ? json : { value: json }
  return Object.entries(fields).flatMap(([name, value]) =>
    value === undefined || value === null ? [] : name,
  )
}

type Member = [name: string | symbol, property: PropertyDescriptor, holder: object]

function inheritedMembers(instance: object): Member[] {
  const prototype: object = Object.getPrototypeOf(instance)
  if (isPlainPrototype(prototype)) return []
  const members = Reflect.ownKeys(prototype).map(
    (name): Member => [name, Object.getOwnPropertyDescriptor(prototype, name) ?? {}, prototype],
  )
  return [...members, ...inheritedMembers(prototype)]
}
