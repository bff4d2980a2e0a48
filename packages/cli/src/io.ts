// A command's access to its environment: streams, variables and signals. Data goes to stdout, messages to stderr.

import type { Readable } from 'node:stream'
import { styleText } from 'node:util'
import type { Command } from 'commander'
import type { ContainerStandIn } from './container-stand-in.ts'

/** An output stream, with `isTTY` and `columns` as in Node's terminals. */
export interface Out {
  readonly isTTY?: boolean | undefined
  readonly columns?: number | undefined
  readonly rows?: number | undefined
  /** `done` is called once the text has left the process, or has failed to. */
  write(text: string | Uint8Array, done?: (error?: Error | null) => void): boolean
  once(event: 'drain', listener: () => void): unknown
}

/** The environment of one command. */
export interface Io {
  readonly env: Readonly<Record<string, string | undefined>>
  readonly stdin: Readable & { readonly isTTY?: boolean | undefined }
  readonly stdout: Out
  readonly stderr: Out
  /** With `--relay-stderr`, whose user may never see the last lines. */
  readonly relaysStderr?: boolean
  /** Aborts at the first SIGINT or SIGTERM: long-running commands then end cleanly. */
  readonly interrupted: AbortSignal
  /** The command line as it was typed, for suggestions. */
  readonly words?: readonly string[]
  /** The command that runs, such as `delete` of `topic`, with its options. */
  command?(): Command
  /** Has the process end with the command. A user's module may have opened connections or set timers. */
  exitWhenDone?(): void
  /** The file of the program, for a command that starts it again or writes a script that does. */
  readonly program: string
  readonly containerStandIn: ContainerStandIn
}

/** The part of `Io` that a process or a test gives. */
export type ProcessIo = Omit<Io, 'program' | 'containerStandIn'>

/** The command line of the program, which adds the rest of `Io`. */
export type WholeMain = (words: readonly string[], io: ProcessIo) => Promise<number>

type Style = (text: string) => string

/** The available styles: bold for names and ports, cyan for addresses, dim for hints. */
export interface Styles {
  readonly bold: Style
  readonly cyan: Style
  readonly green: Style
  readonly yellow: Style
  readonly red: Style
  readonly dim: Style
}

/** The styles for a stream: none if it is not a terminal or NO_COLOR is set, unless FORCE_COLOR decides. */
export function stylesFor(out: Out, env: Io['env']): Styles {
  const forced = env['FORCE_COLOR']
  const isOn =
    forced === undefined ? out.isTTY === true && showsColour(env) : !/^(0|false)$/.test(forced)
  const style =
    (format: 'bold' | 'cyan' | 'green' | 'yellow' | 'red' | 'dim'): Style =>
    (text) =>
      isOn ? styleText(format, text, { validateStream: false }) : text
  return {
    bold: style('bold'),
    cyan: style('cyan'),
    green: style('green'),
    yellow: style('yellow'),
    red: style('red'),
    dim: style('dim'),
  }
}

function showsColour(env: Io['env']): boolean {
  return (env['NO_COLOR'] ?? '') === '' && env['TERM'] !== 'dumb'
}

/** Symbols for the terminal, or their ASCII substitutes. */
export interface Signs {
  readonly arrow: string
  readonly to: string
  readonly prompt: string
}

/** ASCII if the locale is not UTF-8, or on request. */
export function signsFor(env: Io['env']): Signs {
  const locale = env['LC_ALL'] || env['LC_CTYPE'] || env['LANG'] || ''
  const isAscii = env['ACTORLOG_ASCII'] === '1' || (locale !== '' && !/utf-?8/i.test(locale))
  return isAscii ? { arrow: '>', to: '->', prompt: '>' } : { arrow: '➜', to: '→', prompt: '›' }
}

/** Writes, and waits for 'drain' if the reader is slow. */
export async function written(out: Out, text: string | Uint8Array): Promise<void> {
  if (out.write(text)) return
  await new Promise<void>((resolve) => out.once('drain', resolve))
}

/** Standard output takes no more, as after `| head -1`. The listener on that stream reports any other cause. */
export class ClosedOutputError extends Error {}
