// The flags that name a local `.proto` file, for keys and values that are Protobuf without a registry's frame.

import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import {
  InvalidSchemaError,
  InvalidValueError,
  parseProtobufFile,
  plainProtobuf,
} from '@actorlog/record-schemas'
import type { PlainParts } from '@actorlog/schema-registry/record-decoder'
import { readTextFile, withoutSlashComments } from '@actorlog/user-io/input'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { repeated } from '../globals.ts'

export type ProtoFlags = {
  readonly proto?: string
  readonly protoMessage?: string
  readonly protoKeyMessage?: string
  readonly protoPath?: readonly string[]
}

export function withProtoFlags(to: Command, summary: string): Command {
  return to
    .option('--proto <file>', summary)
    .option('--proto-message <name>', "the message of the values; default: the file's first")
    .option('--proto-key-message <name>', 'the message of the keys; default: they are not Protobuf')
    .option(
      '--proto-path <folder>',
      'where imports are, if not beside or above the file (repeatable)',
      repeated,
      [],
    )
}

/** Undefined without `--proto`. */
export function plainPartsOf(flags: ProtoFlags): PlainParts | undefined {
  const { proto, protoMessage, protoKeyMessage, protoPath = [] } = flags
  if (proto === undefined) {
    if ((protoMessage ?? protoKeyMessage ?? protoPath[0]) === undefined) return undefined
    throw usageError('--proto-message, --proto-key-message and --proto-path need --proto FILE')
  }
  const folders = [...protoPath, ...foldersAround(resolve(proto))]
  const read = (name: string): string | undefined => {
    const path = folders.map((folder) => join(folder, name)).find((it) => existsSync(it))
    return path && readTextFile(path, withoutSlashComments)
  }
  try {
    const schema = parseProtobufFile(readTextFile(proto, withoutSlashComments), read)
    return {
      key: protoKeyMessage === undefined ? undefined : plainProtobuf(schema, protoKeyMessage),
      value: plainProtobuf(schema, protoMessage),
    }
  } catch (error) {
    if (!(error instanceof InvalidSchemaError || error instanceof InvalidValueError)) throw error
    throw usageError(
      `${proto}: ${error.message.replace('has no reference of that name', 'was not found: pass its root as --proto-path FOLDER')}`,
    )
  }
}

/** Imports begin at the root of a tree of files, which is one of these. */
function foldersAround(path: string): string[] {
  const folder = dirname(path)
  return folder === path ? [] : [folder, ...foldersAround(folder)]
}
