// `kafka-storage` in actorlog's image. The start formats the data directory, so `format` only leaves its wishes.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { usageError } from '@actorlog/cli/command-parts'
import type { Io } from '@actorlog/cli/io'
import { makeRunFolder, runFolder } from '@actorlog/user-io/state-folder'
import { randomClusterId, type StorageFormat, storageFormatOf } from '../image/index.ts'
import { warnInImage } from './report-files.ts'

const FILE = 'kafka-storage.format'

export function runStorage([action = '', ...args]: readonly string[], io: Io): void {
  if (action === 'random-uuid') return void io.stdout.write(`${randomClusterId()}\n`)
  if (action !== 'format') throw usageError(`actorlog's image has no kafka-storage ${action}`)
  const format = storageFormatOf(args, (message) => warnInImage(io, message))
  const path = join(makeRunFolder(io.env), FILE)
  // As in Kafka, the first format counts.
  if (existsSync(path)) io.stdout.write('The storage is already formatted.\n')
  else writeFileSync(path, JSON.stringify(format), { mode: 0o600 })
}

export function storedFormat({ env }: Io): StorageFormat {
  const path = join(runFolder(env), FILE)
  return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : { users: [] }
}
