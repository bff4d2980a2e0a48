// `--env` of `exec` and `chaos run`: further variables in which a command gets the brokers' address.

import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { repeated } from '../globals.ts'

export function withEnvFlag(to: Command): Command {
  return to.option(
    '--env <name>',
    'put the address into this variable too (repeatable)',
    repeated,
    [],
  )
}

/** The names that the flag gives; `example` is a program to run, for the error. */
export function variableNames(given: unknown, command: string, example: string): string[] {
  const names = [given].flat().map(String)
  const wrong = names.find((name) => !/^[^=\s]+$/.test(name))
  if (wrong === undefined) return names
  throw usageError(
    `--env takes the name of a variable, not '${wrong}'`,
    `actorlog ${command} --env SPRING_KAFKA_BOOTSTRAP_SERVERS -- ${example}`,
  )
}
