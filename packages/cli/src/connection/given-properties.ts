// The client properties that a command was given, in a file and with flags.

import type { Warn } from '@actorlog/user-io'
import { usageError } from '../command-error.ts'
import type { ClientFlags } from '../globals.ts'
import { readClientProperties } from './properties-file.ts'

type Pairs = readonly (readonly [name: string, value: string])[]

interface GivenProperties {
  readonly typed: Pairs
  /** Those of the file, and then the typed ones. */
  readonly all: Pairs
}

/** The brokers and the registry are looked for separately, and a pipe gives its text only once. */
const read = new WeakMap<ClientFlags, GivenProperties>()

export function givenProperties(flags: ClientFlags, warn: Warn): GivenProperties {
  const known = read.get(flags)
  if (known !== undefined) return known
  const file = flags.file === undefined ? [] : readClientProperties(flags.file, warn)
  const typed = flags.properties.map(pairOf)
  const given = { typed, all: [...file, ...typed] }
  read.set(flags, given)
  return given
}

function pairOf(word: string): [string, string] {
  const at = word.indexOf('=')
  if (at < 1) throw usageError('-X needs key=value')
  return [word.slice(0, at).trim(), word.slice(at + 1)]
}
