// What `kafka-storage` does, in the engine's containers and in actorlog's image.
import { randomBytes } from 'node:crypto'
import { type ScramUser, scramUserOf } from '../decisions/broker-variables.ts'

/** What `kafka-storage format` gives a new cluster. */
export interface StorageFormat {
  readonly users: readonly ScramUser[]
  readonly clusterId?: string | undefined
}

/** As in Kafka, the id never begins with a hyphen, which would look like a flag. */
export function randomClusterId(): string {
  return randomBytes(16).toString('base64url').replace(/^-/, 'A')
}

/** `args` are the words after `format`. */
export function storageFormatOf(
  args: readonly string[],
  warn: (message: string) => void,
): StorageFormat {
  const users: ScramUser[] = []
  let clusterId: string | undefined
  const words = args.flatMap((it) => (it.startsWith('-') ? it.split(/=(.*)/s, 2) : it))
  for (let flag = words.shift(); flag !== undefined; flag = words.shift()) {
    if (flag === '--add-scram' || flag === '-S') users.push(scramUserOf(words.shift() ?? ''))
    else if (flag === '--cluster-id' || flag === '-t') clusterId = words.shift()
    else if (flag === '--config' || flag === '-c') words.shift()
    else if (/^-(?!(g|s|-ignore-formatted|-standalone)$)/.test(flag))
      warn(`kafka-storage format ${flag} has no effect here`)
  }
  return { users, clusterId }
}
