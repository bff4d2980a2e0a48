// Parses the `.proto` files that a user has chosen in the browser. They come with each request; none is opened here.

import type { ProtoChoice, ProtoFile, ProtoMessage } from '@actorlog/console'
import {
  InvalidSchemaError,
  InvalidValueError,
  isMapEntry,
  type ProtobufSchema,
  parseProtobufFile,
  plainProtobuf,
} from '@actorlog/record-schemas'
import { PARTS, type PlainParts } from '@actorlog/schema-registry/record-decoder'
import { HttpError } from '../control/http-error.ts'

/** A page of live records asks with the same files every second. */
let last: { readonly choice: string; readonly parts: PlainParts } | undefined

export function messagesIn(files: readonly ProtoFile[]): ProtoMessage[] {
  return files.flatMap(({ name: file }) =>
    inFile(file, files, (schema) => namesOf(schema.file.messages)).map((message) => ({
      file,
      message,
    })),
  )
}

function namesOf(messages: ProtobufSchema['messages']): string[] {
  return messages
    .filter(({ descriptor }) => !isMapEntry(descriptor))
    .flatMap(({ fullName, nested }) => [fullName, ...namesOf(nested)])
}

export function plainPartsOf(proto: ProtoChoice | undefined): PlainParts {
  if (proto === undefined) return {}
  const choice = JSON.stringify(proto)
  if (last?.choice === choice) return last.parts
  const [key, value] = PARTS.map((part) => {
    const chosen = proto[part]
    return chosen && inFile(chosen.file, proto.files, (it) => plainProtobuf(it, chosen.message))
  })
  last = { choice, parts: { key, value } }
  return last.parts
}

function inFile<Result>(
  name: string,
  files: readonly ProtoFile[],
  use: (schema: ProtobufSchema) => Result,
): Result {
  // A browser tells only the last part of a file's path.
  const read = (path: string): string | undefined =>
    path.startsWith('google/protobuf/')
      ? undefined
      : files.find((it) => it.name === path.split('/').at(-1))?.text
  const refused = (why: string, hint?: string): Error =>
    new HttpError(400, 'INVALID_ARGUMENT', `${name}: ${why}`, hint)
  const [file, twin] = files.filter((it) => it.name === name)
  if (file === undefined) throw refused('not among the files')
  if (twin !== undefined)
    throw refused('two files have this name', 'actorlog consume --proto tells them apart')
  try {
    return use(parseProtobufFile(file.text, read))
  } catch (error) {
    if (!(error instanceof InvalidSchemaError || error instanceof InvalidValueError)) throw error
    throw refused(
      error.message.replace('has no reference of that name', 'is not among the files: add it'),
    )
  }
}
