// A FileDescriptorProto in base64. Confluent's clients for Python, Go, .NET and JavaScript register it, and ask for it
// with `format=serialized`.

import { expectWithin } from '../limits.ts'
import { InvalidSchemaError } from '../schema.ts'
import { readMessage } from '../values/protobuf-read.ts'
import { messageWriter } from '../values/protobuf-write.ts'
import { Walk } from '../values/walk.ts'
import { WireReader, writtenBy } from '../values/wire.ts'
import { wellKnownFile } from './built-in.ts'
import {
  type Declaration,
  type Declared,
  declarationsOf,
  type FileDescriptor,
  jsonNameOf,
  type MessageDescriptor,
} from './descriptor.ts'
import type { MessageType, ProtoFile } from './model.ts'
import { decodeOptions, Options } from './options.ts'
import { Pool } from './pool.ts'

const NAME = /^[A-Za-z_]\w*$/

let known: { readonly pool: Pool; readonly file: MessageType } | undefined

/** `file` has the names that our descriptors use, and leaves options as bytes: their extensions need other files. */
function descriptorTypes(): NonNullable<typeof known> {
  if (known !== undefined) return known
  const [whole = {}, plain = {}] = [1, 2].map(() =>
    wellKnownFile('google/protobuf/descriptor.proto'),
  )
  const adapt = ({ field = [], nestedType = [] }: MessageDescriptor): void => {
    for (const it of field) {
      it.name = jsonNameOf(it.name ?? '')
      if (it.name === 'options' || it.name === 'sourceCodeInfo')
        Object.assign(it, { type: 'TYPE_BYTES', typeName: '' })
    }
    nestedType.forEach(adapt)
  }
  plain.messageType?.forEach(adapt)
  const pool = new Pool()
  pool.add(whole, [], true)
  const file = new Pool()
    .add(plain, [], true)
    .messages.find(({ name }) => name === 'FileDescriptorProto')
  if (file === undefined) throw new Error('descriptor.proto has no FileDescriptorProto')
  known = { pool, file }
  return known
}

/** No `.proto` file that declares anything consists of these characters alone. */
export function isSerialized(schema: string): boolean {
  return /^[A-Za-z0-9+/]+={0,2}\n?$/.test(schema)
}

/** The descriptor has Protobuf's own options; `addCustomOptions` adds those that a pool's files declare. */
export function decodeDescriptor(base64: string): {
  descriptor: FileDescriptor
  addCustomOptions(pool: Pool): void
} {
  const bytes = Buffer.from(base64, 'base64')
  const types = descriptorTypes()
  const wire = new WireReader(bytes, new Walk(bytes.length))
  const descriptor: FileDescriptor = Object(readMessage(types.file, wire, 'native'))
  const declarations = declarationsOf(descriptor)
  expectWithin('declarations', declarations.length, 'statements')
  const encoded = declarations.map(({ declaration }): unknown => declaration.options)
  const addCustomOptions = (pool: Pool): void => {
    for (const [at, { declaration, kind }] of declarations.entries()) {
      const options = encoded[at]
      if (Buffer.isBuffer(options)) declaration.options = decodeOptions(pool, kind, options)
    }
  }
  declarations.forEach(checkNames)
  addCustomOptions(types.pool)
  return { descriptor, addCustomOptions }
}

/** They become the text of a file. */
function checkNames({ declaration, kind }: Declared): void {
  const names = ['package', 'typeName', 'extendee', 'inputType', 'outputType'].flatMap((key) => {
    const name: unknown = Reflect.get(declaration, key)
    return name ? String(name).replace(/^\./, '').split('.') : []
  })
  if (kind !== 'File' && kind !== 'ExtensionRange') names.push(declaration.name ?? '')
  const wrong = names.find((it) => !NAME.test(it))
  if (wrong !== undefined) throw new InvalidSchemaError(`${JSON.stringify(wrong)} is not a name`)
}

export function encodeDescriptor(pool: Pool, file: ProtoFile): string {
  const options = new Map<Declaration, Buffer>()
  for (const it of declarationsOf(file.descriptor))
    if (it.declaration.options?.length)
      options.set(it.declaration, new Options(pool, file, it).encoded())
  const plain = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value
    if (Array.isArray(value)) return value.map(plain)
    const entries = Object.entries({ ...value, options: undefined }).map(([key, it]) => [
      key,
      plain(it),
    ])
    const bytes = options.get(value)
    return { ...Object.fromEntries(entries), options: bytes?.length ? bytes : undefined }
  }
  const { syntax } = file.descriptor
  const value = {
    ...Object(plain(file.descriptor)),
    name: 'default',
    syntax: syntax === 'proto2' ? undefined : syntax,
  }
  return writtenBy(messageWriter(descriptorTypes().file), value, new Walk()).toString('base64')
}
