// The report that a container of `exec --docker` keeps in a folder, where the proxy reads it.
import { appendFileSync, existsSync, mkdirSync, readFileSync, utimesSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { warnAlways } from '@actorlog/cli/command-parts'
import { NOTES_SOCKET } from '@actorlog/cli/container-stand-in'
import type { Io } from '@actorlog/cli/io'
import { keepAdvice, REPLACED_VARIABLE, REPORT_FILES, REPORT_VARIABLE } from '../image/index.ts'

const FILE_LENGTH_MAX = 100_000

/** Does nothing in other containers. A health check may fail in one way for hours, so each line is kept once. */
export function addToReport(
  { env, stderr }: Io,
  kind: keyof typeof REPORT_FILES,
  message: string,
): void {
  const folder = env[REPORT_VARIABLE]
  if (folder === undefined) return
  const [path, line] = [join(folder, REPORT_FILES[kind]), `${message.replaceAll('\n', ' ')}\n`]
  try {
    mkdirSync(folder, { recursive: true })
    const before = existsSync(path) ? readFileSync(path, 'utf8') : ''
    const added = before.length < FILE_LENGTH_MAX ? line : "more is in the container's log\n"
    // A later `exec` that starts this container again reads only the files that have changed since.
    if (before.includes(added)) utimesSync(path, new Date(), new Date())
    else appendFileSync(path, added)
  } catch (error) {
    stderr.write(`exec will not repeat the next message: ${error}\n`)
  }
}

/** For what `exec --docker` must repeat, as few people read the log of a test's container. */
export function warnInImage(io: Io, message: string): void {
  addToReport(io, 'warnings', message)
  warnAlways(io, message)
}

export function withKeepAdvice({ env }: Io, message: string): string {
  const image = env[REPLACED_VARIABLE]
  return image === undefined ? message : `${message}; ${keepAdvice(image)}`
}

/** For a flag or a subcommand that one of Kafka's scripts lacks here. */
export function reportUnsupported(io: Io, script: string, word: string): void {
  addToReport(io, 'failures', withKeepAdvice(io, `actorlog's ${script} does not support ${word}`))
}

/** Resolves to false if no broker runs in this container. */
export function requestNotes({ env }: Io): Promise<boolean> {
  return text(connect(join(env[REPORT_VARIABLE] ?? '', NOTES_SOCKET))).then(Boolean, () => false)
}
