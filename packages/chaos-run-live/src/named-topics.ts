// Guesses the topics of an application from its command, its variables and its Go source. A wrong guess costs an empty
// topic in a cluster that ends with the run.

import { readdir, readFile, stat } from 'node:fs/promises'
import { dirname, join, relative, resolve } from 'node:path'
import type { Environment } from './process-system.ts'

const LIMITS = { folders: 100, files: 500, bytes: 256 * 1024, topics: 10 }
/** `--out-topic invoices`, `OUTPUT_TOPIC=invoices`. */
const IN_SETTING = /^[\w.-]*topic[\w.-]*[= ](\w[\w.-]{0,248})$/gi
/** `Topic: "invoices"`, `const outTopic = "invoices"`, `getenv("TOPIC", "invoices")`. */
const IN_SOURCE = /topic[\w-]*(?:",| string =|\s*:?=|:)\s*"(\w[\w.-]{0,248})"/gi

/** Each name, and where it was found. */
export async function namedTopics(
  command: readonly string[],
  env: Environment,
  cwd: string,
): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>()
  const search = (text: string, pattern: RegExp, place: string): void => {
    for (const [, name = ''] of text.matchAll(pattern))
      if (found.size < LIMITS.topics && !found.has(name)) found.set(name, place)
  }
  for (const [at, word] of command.entries())
    search(
      /^-[^=]*$/.test(word) ? `${word} ${command[at + 1] ?? ''}` : word,
      IN_SETTING,
      'the command',
    )
  for (const [name, value = ''] of Object.entries(env))
    if (/topics?(_name)?$/i.test(name))
      search(`${name}=${value}`, IN_SETTING, `the variable ${name}`)
  for (const path of await sourceFiles([resolve(cwd, dirname(command[0] ?? '.')), cwd])) {
    const { size } = await stat(path).catch(() => ({ size: Number.POSITIVE_INFINITY }))
    const text = size > LIMITS.bytes ? '' : await readFile(path, 'utf8').catch(() => '')
    search(text, IN_SOURCE, relative(cwd, path))
  }
  return found
}

/** The nearest first. The clients of other languages ask for their topics by name. */
async function sourceFiles(roots: readonly string[]): Promise<string[]> {
  const folders = new Set(roots)
  const files: string[] = []
  for (const folder of folders) {
    for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
      if (/^(\.|vendor$|node_modules$)|_test\.go$/.test(entry.name)) continue
      const path = join(folder, entry.name)
      if (entry.isDirectory() && folders.size < LIMITS.folders) folders.add(path)
      if (entry.isFile() && path.endsWith('.go')) files.push(path)
    }
  }
  return files.slice(0, LIMITS.files)
}
