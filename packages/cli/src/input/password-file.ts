// Reads a password from a file, in the same way for every flag and setting that names one.

import type { Warn } from '@actorlog/user-io'
import { readTextFile } from '@actorlog/user-io/input'
import { usageError } from '../command-error.ts'
import { namesVariable } from './variables.ts'

/** The first line that is not blank, without its line end. No message quotes it. */
export function readPasswordFile(path: string, warn: Warn): string {
  const [password, ...others] = readTextFile(path)
    .split('\n')
    .filter((line) => line.trim() !== '')
  if (password === undefined) throw usageError(`${path} is empty: it must contain a password`)
  if (others.length > 0) warn(`${path} has several lines; the password is the first`)
  if (password !== password.trim())
    warn(`${path}: the password begins or ends with white space, which is a part of it`)
  if (namesVariable(password))
    warn(`${path}: the password looks like a placeholder, but a password file is taken as it is`)
  return password
}
