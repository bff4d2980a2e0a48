// What `exec` says about the `KAFKA_*` variables, which its brokers share with the command.

import type { Unapplied } from './image/block.ts'
import type { StartOptions } from './start-options.ts'

export function variableLines({ variables = [], unapplied = [] }: StartOptions): string[] {
  return [
    ...(variables.length === 0 ? [] : [`applied to the brokers: ${variables.join(', ')}`]),
    ...unapplied.map(leftLine),
  ]
}

/** For the JSON line `ready`. */
export function variableFields({ variables, unapplied }: StartOptions): object {
  return { variables, unappliedVariables: unapplied?.flatMap((it) => it.variables) }
}

/** The lines that neither `-q` nor `--json` leaves out: the brokers run without a setting that was meant for them. */
export function mistakeLines({ unapplied = [] }: StartOptions): string[] {
  return unapplied.filter((it) => it.isMistake).map(leftLine)
}

function leftLine({ variables, why }: Unapplied): string {
  return `left to the command: ${variables.join(', ')} (${why})`
}
