// Writes the files that stand for Kafka's scripts on the path. Each runs `actorlog NAME`.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import type { Io } from '@actorlog/cli/io'
import type { Warn } from '@actorlog/user-io'
import { scriptTable } from './script-table.ts'

/** Keeps the files that exist, as they may be Kafka's own. */
export function writeScripts(program: string, folder: string, warn: Warn): void {
  mkdirSync(folder, { recursive: true })
  for (const name of scriptTable.keys()) {
    const files = [name, `${name}.sh`].map((file) => ({ file, text: shellScript(program, file) }))
    if (process.platform === 'win32')
      files.push({ file: `${name}.cmd`, text: batchFile(program, name) })
    for (const { file, text } of files) {
      try {
        writeFileSync(join(folder, file), text, { flag: 'wx', mode: 0o755 })
      } catch (error) {
        if (!(error instanceof Error && 'code' in error && error.code === 'EEXIST')) throw error
        warn(`${join(folder, file)} exists, and is kept`)
      }
    }
  }
}

/** The scripts in a folder of their own, and the path that ends with it. Without them most commands still work. */
export function temporaryScripts(
  program: string,
  env: Io['env'],
  warn: Warn,
): Disposable & { env: Io['env'] } {
  let folder: string | undefined
  const remove = (): void => {
    process.off('exit', remove)
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true, maxRetries: 3 })
  }
  process.on('exit', remove)
  try {
    folder = mkdtempSync(resolve(tmpdir(), 'actorlog-scripts-'))
    writeScripts(program, folder, warn)
  } catch (error) {
    warn(`Kafka's scripts are not on the path: ${error instanceof Error ? error.message : error}`)
    return { env: {}, [Symbol.dispose]: remove }
  }
  const isWindows = process.platform === 'win32'
  const name = (isWindows && Object.keys(env).find((key) => /^path$/i.test(key))) || 'PATH'
  // Without the variable, commands are looked for in these folders.
  const before = env[name] ?? (isWindows ? '' : '/usr/bin:/bin')
  return { env: { [name]: `${before}${delimiter}${folder}` }, [Symbol.dispose]: remove }
}

/** Being last on the path is not enough: a CI script may append Kafka's own folder later. */
function shellScript(program: string, file: string): string {
  const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`
  return `#!/bin/sh
# actorlog's ${file}. One that comes later on the path runs instead.
is_later= other=
set -f
IFS=:
for folder in $PATH; do
  file=\${folder:-.}/${file}
  if [ "$file" -ef "$0" ]; then
    is_later=1 other=
  elif [ -n "$is_later" ] && [ -z "$other" ] && [ -f "$file" ] && [ -x "$file" ]; then
    other=$file
  fi
done
[ -z "$other" ] || exec "$other" "$@"
exec ${quoted(process.execPath)} ${quoted(program)} ${file} "$@"
`
}

function batchFile(program: string, name: string): string {
  const quoted = (word: string): string => `"${word.replaceAll('%', '%%')}"`
  return `@${quoted(process.execPath)} ${quoted(program)} ${name} %*\r\n`
}
