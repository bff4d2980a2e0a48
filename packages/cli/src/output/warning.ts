// Writes a command's warnings.

import type { Warn } from '@actorlog/user-io'
import { jsonLine, printable } from '@actorlog/user-io/text'
import { type Io, stylesFor } from '../io.ts'

/** Writes warnings of missing protection: in red, and even with `-q`. */
export function warnLoudly(
  io: Io,
  { json }: { readonly json: boolean },
  messages: readonly string[] = [],
): void {
  const { bold, red } = stylesFor(io.stderr, io.env)
  for (const message of messages) {
    io.stderr.write(
      json ? jsonLine({ warning: { message } }) : `${red(bold(`WARNING: ${message}`))}\n`,
    )
  }
}

/** Writes warnings to stderr, each text once: as `warning: …`, as JSON with `--json`, and not at all with `-q`. */
export function warner(io: Io, flags: { readonly json: boolean; readonly quiet: boolean }): Warn {
  const given = new Set<string>()
  return (message) => {
    if (flags.quiet || given.has(message)) return
    given.add(message)
    const label = stylesFor(io.stderr, io.env).yellow('warning:')
    io.stderr.write(
      flags.json ? jsonLine({ warning: { message } }) : `${label} ${printable(message)}\n`,
    )
  }
}

/** A command may look for its cluster many times, and warns once. */
const warners = new WeakMap<Io, Warn>()

/** Warns also with `-q`, as the command may change a cluster that was not meant. */
export function warnAlways(io: Io, message: string): void {
  const warn =
    warners.get(io) ?? warner(io, { json: io.words?.includes('--json') === true, quiet: false })
  warners.set(io, warn)
  warn(message)
}
