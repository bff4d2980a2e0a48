// The data of a configuration file, not yet checked: a module's default export, or YAML and JSON as they are meant.

import { statSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { NEWEST_BROKER_KEYS, NEWEST_TOPIC_KEYS } from '@actorlog/config'
import type { Warn } from '@actorlog/user-io'
import {
  readTextFile,
  type WithoutComments,
  withoutJsonComments,
  withoutSlashComments,
} from '@actorlog/user-io/input'
import { usageError } from '../command-error.ts'
import { Environment, namesVariable } from '../input/variables.ts'
import type { Io } from '../io.ts'
import { isModule } from './config-file-path.ts'

/** The keys whose values are numbers or booleans, besides settings. */
const NOT_TEXT =
  /^(brokers|controllers|threadsPerBroker|port|perCheckout|tls|schemaRegistry|partitions|replicas|cluster|)$/
/** That of a list in a topic's settings. */
const DEPTH_MAX = 4

/** A start reads its file for the name, and again for the rest. A pipe gives its text only once. */
const pipedTexts = new Map<string, string>()

function sourceOf(path: string, withoutComments: WithoutComments): string {
  const source = pipedTexts.get(path) ?? readTextFile(path, withoutComments)
  if (!statSync(path).isFile()) pipedTexts.set(path, source)
  return source
}

/** Null for an empty file. With `onlyKey`, variables are filled in only below that key. */
export async function contentOf(
  path: string,
  env: Io['env'],
  warn: Warn,
  onlyKey?: string,
): Promise<unknown> {
  if (isModule(path)) {
    // Node would replace the bytes that are not UTF-8, also in a password.
    sourceOf(path, withoutSlashComments)
    const module = await import(pathToFileURL(path).href).catch((error: unknown) => {
      throw usageError(`${path}: ${error instanceof Error ? error.message : String(error)}`)
    })
    if (module.default === undefined) throw usageError(`${path} has no default export`)
    // Not refused, because a number such as 1e18 is exact.
    for (const name of unsafeSettings(module.default, 0))
      warn(
        `${path}: ${name} is a number beyond 2^53, which may have lost digits; write a string or a bigint`,
      )
    for (const [at, user] of [module.default?.users].flat().entries())
      if (namesVariable(String(user?.password)))
        throw usageError(
          `${path}: users.${at}.password looks like a variable, but a module has none; use process.env`,
        )
    return module.default
  }
  // JSON is YAML too, and this parser tells the line without quoting it.
  const { LineCounter, parseDocument, visit } = await import('yaml')
  const { fillValues, joinLists, refusePasted, withMaskedPlaceholders, withoutYamlComments } =
    await import('../input/yaml-as-meant.ts')
  const source = sourceOf(path, withoutYamlComments)
  refusePasted(path, source)
  const lineCounter = new LineCounter()
  const lineAt = (offset: number): string => `line ${lineCounter.linePos(offset).line}`
  const document = parseDocument(withMaskedPlaceholders(withoutJsonComments(source)), {
    lineCounter,
    prettyErrors: false,
    merge: true,
    logLevel: 'error',
  })
  const [fault] = document.errors
  if (fault !== undefined) {
    const what = fault.code.toLowerCase().replaceAll('_', ' ')
    throw usageError(`${path}: syntax error in ${lineAt(fault.pos[0])}: ${what}`)
  }
  // YAML would drop the tag of `!env NAME`, and keep the name as the value.
  const tag = document.warnings.find(({ code }) => code === 'TAG_RESOLVE_FAILED')
  if (tag !== undefined)
    throw usageError(
      `${path}: ${lineAt(tag.pos[0])}: a tag is unknown; write \${NAME} for a variable, and put text that begins with ! in quotes`,
    )
  const [stray] = joinLists(document, ['operation', 'racks'])
  if (stray !== undefined)
    throw usageError(
      `${path}: ${lineAt(stray)}: a word in braces has no value; put a value that has a comma in quotes, and a space behind each colon`,
    )
  const environment = new Environment(env, warn)
  fillValues(document, ({ text, keys, offset }) =>
    onlyKey !== undefined && keys[0] !== onlyKey
      ? text
      : environment.fill(keys.at(-1) ?? '', text, `${path}: ${lineAt(offset)}`),
  )
  visit(document, {
    // Kafka's longs, such as 9223372036854775807, have more digits than a number keeps.
    Scalar(_, node) {
      if (typeof node.value === 'number' && /^-?\d{16,}$/.test(node.source ?? ''))
        node.value = node.source
    },
  })
  try {
    const typed: unknown = document.toJS()
    visit(document, {
      Scalar(key, node) {
        if (key !== 'key' && ['number', 'boolean'].includes(typeof node.value))
          node.value = node.source
      },
    })
    return asMeant(typed, document.toJS(), '', 0)
  } catch {
    throw usageError(
      `${path}: an alias is unknown, or used too often; put text that begins with * in quotes`,
    )
  }
}

function unsafeSettings(value: unknown, depth: number): string[] {
  if (typeof value !== 'object' || value === null || depth > DEPTH_MAX) return []
  return Object.entries(value).flatMap(([name, it]) => {
    const isLong = (NEWEST_BROKER_KEYS.get(name) ?? NEWEST_TOPIC_KEYS.get(name))?.type === 'long'
    const isUnsafe = Number.isInteger(it) && !Number.isSafeInteger(it)
    return isLong && isUnsafe ? name : unsafeSettings(it, depth + 1)
  })
}

/** `spelled` is the same document with its numbers and booleans as written: `007` is that where text is meant. */
function asMeant(typed: unknown, spelled: unknown, key: string, depth: number): unknown {
  if (typeof typed !== 'object' || typed === null) {
    const type = (NEWEST_BROKER_KEYS.get(key) ?? NEWEST_TOPIC_KEYS.get(key))?.type ?? ''
    return NOT_TEXT.test(key) || /^(int|short|long|double|boolean)$/.test(type) ? typed : spelled
  }
  // An alias may lead to its own parent.
  if (depth > DEPTH_MAX) return typed
  const below = (value: unknown, at: string | number): unknown =>
    asMeant(value, Reflect.get(Object(spelled), at), typeof at === 'string' ? at : key, depth + 1)
  if (Array.isArray(typed)) return typed.map(below)
  return Object.fromEntries(Object.entries(typed).map(([name, it]) => [name, below(it, name)]))
}
