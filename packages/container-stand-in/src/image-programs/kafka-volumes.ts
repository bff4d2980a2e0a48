// The volumes that a container has mounted for Apache Kafka's data. No file in them is opened.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseProperties } from '@actorlog/config'
import { faultIn, readTextFile, withoutHashComments } from '@actorlog/user-io/input'
import { kafkaDataFolders } from '../image/index.ts'

/** A folder in which Kafka would keep its data. */
export interface KafkaVolume {
  readonly folder: string
  readonly hasData: boolean
}

export function settingsIn(file: string | undefined): ReadonlyMap<string, string> {
  return file === undefined
    ? new Map()
    : parseProperties(readTextFile(file, withoutHashComments), faultIn(file))
}

export function kafkaVolumes(
  env: Readonly<Record<string, string>>,
  file: ReadonlyMap<string, string>,
): KafkaVolume[] {
  // Nobody expects a whole tmpfs to keep data.
  const mounts = readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .flatMap((line) => {
      const [root, path] = line.split(' ').slice(3)
      return path === undefined || (root === '/' && line.includes(' - tmpfs ')) ? [] : `${path}/`
    })
  return kafkaDataFolders(env, file)
    .map((folder) => ({ folder, hasData: existsSync(join(folder, 'meta.properties')) }))
    .filter(({ folder, hasData }) => hasData || mounts.some((it) => `${folder}/`.startsWith(it)))
}
