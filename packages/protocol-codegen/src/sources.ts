// Reads all schemas; returns the contents of packages/protocol/src/generated, and violations of the evolution rules.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { checkEvolution, checkMessage } from './check.ts'
import { emitFile } from './emit-file.ts'
import { emitShapes } from './emit-shapes.ts'
import {
  type ApiKeyRow,
  type ErrorRow,
  emitApiKeys,
  emitApis,
  emitErrors,
  emitRecords,
} from './emit-tables.ts'
import type { Message, SchemaFile } from './language.ts'
import { layOut } from './layout.ts'
import { type RemovedVersions, withRemovedVersions } from './removed-versions.ts'
import { type Hints, resolve } from './resolve.ts'
import { isEmpty } from './versions.ts'

const FOLDERS = ['client', 'metadata', 'group', 'transaction', 'share', 'raft']
const NEXT = 'next-4.4'
const RECORD_FOLDERS = new Set(['metadata', 'group', 'transaction', 'share'])

/** The generated files by path, and the problems in the schemas. */
export interface Generated {
  readonly texts: ReadonlyMap<string, string>
  readonly problems: readonly string[]
  readonly schemaCount: number
  readonly messageCount: number
}

/** Generates all files from the schemas in `folder`. */
export function generate(folder: string): Generated {
  const hints = readJson<Hints>(folder, 'hints.json')
  const { apis } = readJson<{ apis: ApiKeyRow[] }>(folder, 'api-keys.json')
  const removed = readJson<RemovedVersions>(folder, 'removed-in-4.0.json')
  const texts = new Map<string, string>()
  const problems: string[] = []
  const kept: Message[] = []
  let schemaCount = 0
  let messageCount = 0
  for (const name of FOLDERS) {
    const current = readMessages(folder, name, hints, removed)
    const next = readMessages(folder, join(NEXT, name), hints, removed)
    schemaCount += current.size + next.size
    const messages = new Map([...current, ...next])
    for (const message of messages.values()) problems.push(...checkMessage(message))
    for (const [title, message] of next) {
      const older = current.get(title)
      if (older !== undefined) problems.push(...checkEvolution(older, message))
    }
    const files = layOut([...messages.values()].filter(({ versions }) => !isEmpty(versions)))
    for (const file of files) {
      messageCount += file.messages.length
      kept.push(...file.messages.filter((message) => isKept(message, name)))
      texts.set(`${name}/${file.name}.ts`, emitFile(file, name, apis))
    }
    const exports = files.map((file) => `export * from './${file.name}.ts'\n`)
    if (RECORD_FOLDERS.has(name)) {
      texts.set(`${name}/records.ts`, emitRecords(name, files))
      exports.push("export * from './records.ts'\n")
    }
    texts.set(`${name}/index.ts`, `// Generated. Never edit.\n${exports.join('')}`)
    if (name !== 'client') continue
    texts.set('api-keys.ts', emitApiKeys(files, apis))
    texts.set('apis.ts', emitApis(files))
  }
  texts.set('errors.ts', emitErrors(readErrors(folder)))
  texts.set('record-shapes.ts', emitShapes(kept))
  return { texts, problems, schemaCount, messageCount }
}

/** Whether the message is stored in a log: a record, or part of one. */
function isKept({ type }: Message, folder: string): boolean {
  return RECORD_FOLDERS.has(folder) || (folder === 'client' && type === 'data')
}

function readErrors(folder: string): ErrorRow[] {
  const current = readJson<{ errors: ErrorRow[] }>(folder, 'errors.json').errors
  return [...current, ...readJson<{ errors: ErrorRow[] }>(folder, `${NEXT}/errors.json`).errors]
}

function readMessages(
  folder: string,
  name: string,
  hints: Hints,
  removed: RemovedVersions,
): Map<string, Message> {
  const path = join(folder, name)
  const names = existsSync(path)
    ? readdirSync(path)
        .filter((file) => !file.startsWith('.') && file.endsWith('.json'))
        .sort()
    : []
  return new Map(
    names.map((file) => {
      const message = resolve(withRemovedVersions(readJson<SchemaFile>(path, file), removed), hints)
      return [message.name, message]
    }),
  )
}

function readJson<T>(folder: string, name: string): T {
  return JSON.parse(readFileSync(join(folder, name), 'utf8')) as T
}
