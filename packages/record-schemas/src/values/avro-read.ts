// Prepares the function that reads Avro's binary form of a writer's type into the shape of a reader's. Where the two
// do not fit, that function fails only for a value which gets there.

import { isPromoted } from '../avro/compatibility.ts'
import type { AvroField, AvroType } from '../avro/parse.ts'
import { bytesText, inUnitOf, timeValue } from './avro-logical.ts'
import { branchName, isWrapped } from './avro-union.ts'
import { absentBytes } from './avro-write.ts'
import { GeneratedFunction, js } from './generated-code.ts'
import { type Fields, setField } from './json-value.ts'
import { noteKey } from './key-order.ts'
import { bytesValue, floatValue, longValue } from './scalars.ts'
import { type Read, WireReader } from './wire.ts'

type EnumType = Extract<AvroType, { kind: 'enum' }>

const readers = new WeakMap<AvroType, WeakMap<AvroType, Read>>()

export function avroReader(writer: AvroType, reader: AvroType): Read {
  const known = readers.get(writer)?.get(reader)
  if (known !== undefined) return known
  const read = prepare(writer, reader)
  readers.set(writer, (readers.get(writer) ?? new WeakMap()).set(reader, read))
  return read
}

function prepare(writer: AvroType, reader: AvroType): Read {
  if (writer.kind === 'union') return unionReader(writer.branches, reader, writer === reader)
  if (reader.kind === 'union') {
    const branch =
      reader.branches.find((it) => branchName(it) === branchName(writer) && isSame(writer, it)) ??
      reader.branches.find((it) => isSame(writer, it)) ??
      reader.branches.find((it) => isPromoted(writer, it))
    if (branch === undefined) return failing(`the codec's union has no ${branchName(writer)}`)
    return branchReader(writer, branch, reader.branches)
  }
  if (writer !== reader && !isSame(writer, reader) && !isPromoted(writer, reader))
    return failing(`written as ${branchName(writer)}, which is no ${branchName(reader)}`)
  switch (writer.kind) {
    case 'null':
      return () => null
    case 'boolean':
      return (wire) => {
        const byte = wire.byte()
        return byte > 1 ? wire.walk.fail(`${byte} is no boolean`) : byte === 1
      }
    case 'int':
    case 'long':
      return integerReader(writer, reader)
    case 'float':
      return (wire, form) => floatValue(wire.float(32), 32, form)
    case 'double':
      return (wire, form) => floatValue(wire.float(64), 64, form)
    case 'string':
    case 'bytes':
    case 'fixed':
      return reader.kind === 'string' ? readString : bytesReader(writer, reader)
    case 'enum':
      return enumReader(writer, reader.kind === 'enum' ? reader : writer)
    case 'array':
    case 'map': {
      const read = avroReader(writer.element, 'element' in reader ? reader.element : writer.element)
      return writer.kind === 'array' ? arrayReader(read) : mapReader(read)
    }
    case 'record':
      return recordReader(writer.fields, 'fields' in reader ? reader.fields : writer.fields)
  }
}

function failing(message: string): Read {
  return ({ walk }) => walk.fail(message)
}

function readString(wire: WireReader): string {
  return wire.text(wire.zigzag())
}

/** Each branch is prepared at its first value, since two large unions have many pairs. */
function unionReader(branches: readonly AvroType[], reader: AvroType, isOwn: boolean): Read {
  const reads: (Read | undefined)[] = branches.map(() => undefined)
  return (wire, form) => {
    const index = wire.zigzag()
    const at = Number(index)
    const branch = branches[at] ?? wire.walk.fail(`${index} is no branch of the union`)
    reads[at] ??= isOwn ? branchReader(branch, branch, branches) : avroReader(branch, reader)
    return reads[at](wire, form)
  }
}

function branchReader(writer: AvroType, reader: AvroType, branches: readonly AvroType[]): Read {
  const read = avroReader(writer, reader)
  if (reader.kind === 'null' || !isWrapped(branches)) return read
  const name = branchName(reader)
  const code = new GeneratedFunction()
  const value = js`${code.constant(read)}(wire, form)`
  return code.objectReader(js`walk.spend(${name.length}); ${code.setField(name, value)}`)
}

function integerReader(writer: AvroType, reader: AvroType): Read {
  const [isInt, isLong] = [writer.kind === 'int', reader.kind === 'long']
  const isLogical = reader.logical !== undefined
  if (isInt && !isLong && !isLogical) return readInt
  return (wire, form) => {
    const stored = isInt ? readInt(wire) : wire.zigzag()
    const value = isLogical ? inUnitOf(reader, writer, stored, wire.walk) : stored
    const time = isLogical ? timeValue(reader, value, form) : undefined
    return time ?? (isLong ? longValue(value, form) : Number(value))
  }
}

function readInt(wire: WireReader): number {
  const stored = wire.zigzag()
  if (typeof stored === 'number' && stored === (stored | 0)) return stored
  return wire.walk.fail(`${stored} is no int`)
}

function bytesReader(writer: AvroType, reader: AvroType): Read {
  const size = writer.kind === 'fixed' ? writer.size : undefined
  if (writer.logical && writer.logical.scale !== (reader.logical ?? writer.logical).scale)
    return failing("written with another scale than the codec's decimal has")
  return (wire, form) => {
    const bytes = wire.slice(size ?? wire.zigzag())
    return bytesText(reader, bytes, wire.walk) ?? bytesValue(bytes, form)
  }
}

function enumReader(writer: EnumType, reader: EnumType): Read {
  const written = [...writer.symbols]
  const wanted = written.map((it) => (reader.symbols.has(it) ? it : reader.default))
  return (wire) => {
    const index = wire.zigzag()
    const symbol =
      written[Number(index)] ?? wire.walk.fail(`${index} is no symbol of ${writer.name}`)
    wire.walk.spend(symbol.length)
    return wanted[Number(index)] ?? wire.walk.fail(`the codec's ${reader.name} has no ${symbol}`)
  }
}

/** The number of items in the next block of an array or a map; 0 at its end. */
function blockCount(wire: WireReader): number {
  const count = Number(wire.zigzag())
  // A negative count is followed by the size of its block.
  if (count < 0) wire.zigzag()
  return Math.abs(count)
}

/** It is generated, so that V8 sees one reader of items at the call. */
function arrayReader(read: Read): Read {
  const code = new GeneratedFunction()
  const count = js`${code.constant(blockCount)}(wire)`
  return code.compile(js`return (wire, form) => {
    const { walk } = wire;
    const list = ${code.empty(Array)};
    for (let left = ${count}; left > 0; left = ${count}) {
      const cost = walk.enterParts();
      for (; left > 0; left--) {
        walk.spend(cost);
        walk.moveTo(list.length);
        list.push(${code.constant(read)}(wire, form));
      }
      walk.leave();
    }
    return list;
  }`)
}

function mapReader(read: Read): Read {
  return (wire, form) => {
    const map: Fields = {}
    for (let left = blockCount(wire); left > 0; left = left - 1 || blockCount(wire)) {
      const key = wire.key(wire.zigzag())
      wire.walk.enter(key)
      if (form === 'json') noteKey(map, key)
      setField(map, key, read(wire, form))
      wire.walk.leave()
    }
    return map
  }
}

interface FieldReader {
  /** Its name in an error. */
  readonly step: string
  /** Undefined if the reader's record lacks it. */
  readonly name: string | undefined
  readonly read: Read
}

function recordReader(written: readonly AvroField[], wanted: readonly AvroField[]): Read {
  // Made at the first value, since a record may contain itself.
  let read: Read | undefined
  return (wire, form) => {
    read ??= generatedReader(fieldReaders(written, wanted))
    return read(wire, form)
  }
}

function generatedReader(fields: readonly FieldReader[]): Read {
  if (fields.length === 0) return () => ({})
  const code = new GeneratedFunction()
  const steps = fields.map(({ step, name, read }) => {
    const value = js`${code.constant(read)}(wire, form)`
    return js`walk.moveTo(${step}); ${name === undefined ? js`${value};` : code.setField(name, value)}`
  })
  const characters = fields.reduce((sum, { step }) => sum + step.length, 0)
  return code.objectReader(js`
    walk.spend(${fields.length} * walk.enterParts() + ${characters});
    ${steps}
    walk.leave();`)
}

/** The written fields, and then the defaults of the others. */
function fieldReaders(written: readonly AvroField[], wanted: readonly AvroField[]): FieldReader[] {
  const last = wanted.toReversed()
  const byName = new Map([
    ...last.flatMap((field) => field.aliases.map((alias) => [alias, field] as const)),
    ...last.map((field) => [field.name, field] as const),
  ])
  const stored = written.map((field): FieldReader => {
    const own = written === wanted ? field : byName.get(field.name)
    return { step: field.name, name: own?.name, read: avroReader(field.type, (own ?? field).type) }
  })
  const names = new Set(stored.map(({ name }) => name))
  const defaults = wanted.filter(({ name }) => !names.has(name)).map(defaultReader)
  return [...stored, ...defaults]
}

function defaultReader(field: AvroField): FieldReader {
  const own = avroReader(field.type, field.type)
  const read: Read = ({ walk }, form) => {
    const bytes = absentBytes(field, walk)
    walk.spend(bytes.length)
    return own(new WireReader(bytes, walk), form)
  }
  return { step: field.name, name: field.name, read }
}

/** Avro compares names without their namespaces. */
function isSame(writer: AvroType, reader: AvroType): boolean {
  if (writer.kind !== reader.kind) return false
  if (!('name' in writer && 'name' in reader)) return true
  if ('size' in writer && 'size' in reader && writer.size !== reader.size) return false
  const short = (name: string): string => name.slice(name.lastIndexOf('.') + 1)
  return short(writer.name) === short(reader.name) || reader.aliases.includes(writer.name)
}
