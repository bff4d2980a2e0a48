// Finds the values of a message's fields in a plain object, in a generated message, or in another instance.

import { jsonNameOf } from '../protobuf/descriptor.ts'
import type { MessageType } from '../protobuf/model.ts'
import { FieldPositions } from './field-positions.ts'
import type { Fields } from './json-value.ts'
import { fieldsOfProtobufEs, fromProtobufJs, refuseUnknownFields } from './protobuf-generated.ts'
import { UNKNOWN } from './protobuf-unknown.ts'
import type { InstanceTarget, Walk } from './walk.ts'

/**
 * Returns the values in the file's order, and then the list of unknown fields if there is one. A field goes by its name
 * in the file, by that in JSON, or in camel case.
 */
export function fieldReader(type: MessageType): (value: Fields, walk: Walk) => unknown[] {
  const places = new Map(type.fields.map((field, at) => [field, at]))
  const byName = new Map([
    ...type.fields.map(({ name }, at) => [jsonNameOf(name), at] as const),
    ...[...type.byName].map(([name, field]) => [name, places.get(field) ?? 0] as const),
  ])
  const positions = new FieldPositions(
    type.name,
    type.fields.map(({ name }) => name),
    new Map([[UNKNOWN, type.fields.length], ...byName]),
  )
  const target: InstanceTarget = { kind: 'message', names: [...byName.keys()] }
  return (value, walk) => {
    if (value['$typeName'] !== undefined)
      return positions.valuesOf(fieldsOfProtobufEs(type, value, walk), walk)
    if (Object.getPrototypeOf(value) === Object.prototype) return positions.valuesOf(value, walk)
    refuseUnknownFields(value, '$unknowns', walk)
    walk.expectWhole(value, target)
    const values = positions.valuesOf(value, walk)
    for (const [name, at] of byName) {
      const inherited = inheritedProperty(value, name)
      const field = type.fields[at]
      // A getter gives its field, whereas a value on the prototype is a default, which sets none.
      if (inherited?.get !== undefined) values[at] ??= value[name]
      else if (inherited !== undefined && field !== undefined)
        values[at] = fromProtobufJs(field, values[at])
    }
    return values
  }
}

function inheritedProperty(value: object, name: string): PropertyDescriptor | undefined {
  if (name in Object.prototype) return undefined
  for (let each = Object.getPrototypeOf(value); each !== null; each = Object.getPrototypeOf(each))
    if (Object.hasOwn(each, name)) return Object.getOwnPropertyDescriptor(each, name)
  return undefined
}
