// Formats errors: `error: what`, the reasons indented, and `try:` with commands to paste; or one JSON value.

import { NotStartedError } from '@actorlog/chaos-run-live/processes'
import { ActorlogError } from '@actorlog/client'
import { textWithoutCredentials } from '@actorlog/io-node/credentials'
import { ExplainedError } from '@actorlog/user-io'
import {
  isPowerShell,
  jsonLine,
  printable,
  printableLines,
  systemErrorText,
} from '@actorlog/user-io/text'
import { CommandError } from '../command-error.ts'
import type { Styles } from '../io.ts'
import { commandFirst } from '../words.ts'
import { onSameCluster, type Typed } from './suggestion.ts'

/** What commands have added to errors on their way up. */
const addedReasons = new WeakMap<object, string>()

/** The same error, reported with one more line, such as what the command had done before it. */
export function withReason(error: unknown, reason: string): unknown {
  if (!(error instanceof Error)) return error
  const earlier = addedReasons.get(error)
  addedReasons.set(error, earlier === undefined ? reason : `${earlier}; ${reason}`)
  return error
}

const unavailableAt = new WeakMap<object, string>()

/** The same error, reported with what was unavailable in the cluster at that time. */
export function withCause(error: unknown, unavailable: string): unknown {
  if (error instanceof Error) unavailableAt.set(error, unavailable)
  return error
}

/** A user's command that could not be started is reported like a failure of ours; other errors stay as they are. */
export function reportable(error: unknown): unknown {
  return error instanceof NotStartedError ? new CommandError(error.message, error) : error
}

/** A usage error may be due to words that PowerShell has changed on their way. */
export function withShellHint(error: unknown, words: readonly string[]): unknown {
  if (!isPowerShell() || !(error instanceof ExplainedError) || error.code !== 'USAGE') return error
  const takesCommand = /^(sim|chaos run)( |$)/.test(commandFirst(words).join(' '))
  if (takesCommand && !words.includes('--'))
    return withReason(error, "in PowerShell, write '--' with its quotes before a command")
  return words.some((word) => word.includes(' ') && error.message.includes(word))
    ? withReason(error, "in PowerShell, a list with commas needs quotes: 'a,b'")
    : error
}

/** The error as text for a terminal. */
export function errorText(
  error: unknown,
  styles: Styles,
  isVerbose: boolean,
  typed: Typed = {},
): string {
  const { what, why, tries } = partsOf(error, typed)
  const unavailable = error instanceof Error ? unavailableAt.get(error) : undefined
  const causes = unavailable === undefined ? [] : [`unavailable: ${unavailable}`]
  const reasons = [...why, ...addedTo(error), ...causes].map((line) => `  ${printable(line)}`)
  const lines = [`${styles.red('error:')} ${printable(textWithoutCredentials(what))}`, ...reasons]
  for (const [at, command] of tries.map(printable).flatMap(withRemarkBelow).entries()) {
    lines.push(at === 0 ? `  ${styles.dim('try:')}  ${command}` : `        ${command}`)
  }
  if (isVerbose && error instanceof Error && error.stack !== undefined)
    lines.push(printableLines(textWithoutCredentials(error.stack)))
  return `${lines.join('\n')}\n`
}

/** A remark follows its command after four spaces. On the same line, it would be pasted as arguments. */
function withRemarkBelow(suggestion: string): string[] {
  const [, command, remark] = /^((?:'[^']*'|\\.|[^'\\])*?) {4,}(.*)$/.exec(suggestion) ?? []
  return command === undefined ? [suggestion] : [command, `    ${remark}`]
}

/** The error as JSON for a program. */
export function errorJson(error: unknown, typed: Typed = {}): string {
  const [done] = addedTo(error)
  const unavailable = error instanceof Error ? unavailableAt.get(error) : undefined
  if (error instanceof ActorlogError) {
    const hint = error.hint === undefined ? undefined : hintOf(error.hint, typed)
    return jsonLine({
      error: {
        ...error.toJSON(),
        message: textWithoutCredentials(error.message),
        hint,
        done,
        unavailable,
      },
    })
  }
  const { what, why, tries } = partsOf(error, typed)
  const code = error instanceof ExplainedError ? error.code : 'INTERNAL'
  const hint = [...why, ...tries].join('; ')
  return jsonLine({
    error: {
      code,
      message: textWithoutCredentials(what),
      ...(hint === '' ? {} : { hint }),
      retriable: false,
      done,
      unavailable,
    },
  })
}

function addedTo(error: unknown): string[] {
  const reason = error instanceof Error ? addedReasons.get(error) : undefined
  return reason === undefined ? [] : [reason]
}

/** A hint of the library may end with a command. */
function hintOf(hint: string, typed: Typed): string {
  return hint.replace(/(?<=: )actorlog [a-z].*$/, (command) => onSameCluster(typed, command))
}

interface Parts {
  readonly what: string
  readonly why: readonly string[]
  readonly tries: readonly string[]
}

function partsOf(error: unknown, typed: Typed): Parts {
  if (error instanceof ExplainedError) {
    return {
      what: error.message,
      why: error.why,
      tries: error.tries.map((it) => onSameCluster(typed, it)),
    }
  }
  if (error instanceof ActorlogError) {
    const name = error.errno === undefined ? error.code : `${error.code}, ${error.errno}`
    const why = error.hint === undefined ? [] : [hintOf(error.hint, typed)]
    return { what: `${error.message} (${name})`, why, tries: [] }
  }
  const refusal = systemErrorText(error)
  if (refusal !== undefined) return { what: refusal, why: [], tries: [] }
  const what = error instanceof Error ? error.message : String(error)
  return { what, why: ['this is unexpected; -v shows the stack trace'], tries: [] }
}
