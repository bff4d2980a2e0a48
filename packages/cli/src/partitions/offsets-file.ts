// The CSV of `kafka-consumer-groups --reset-offsets --export` and `--from-file`: topic,partition,offset, with the
// group in front if the file is for several groups.

import type { TopicPartition } from '@actorlog/client'
import type { Warn } from '@actorlog/user-io'
import { readTextFile } from '@actorlog/user-io/input'
import { usageError } from '../command-error.ts'

/** An offset in one partition. */
export interface PartitionOffset extends TopicPartition {
  readonly offset: bigint
}

/** Only a group's name can contain a separator or a quote, so a row is read from its end. Spreadsheets use `;`. */
const ROW = /(?:^|[,;\t]) *"?([\w.-]{1,249})"? *[,;\t] *"?(\d{1,9})"? *[,;\t] *"?(\d{1,19})"?[,;]?$/
const HEADING = /^\W*(group\W+)?topic\W+partition\W+(new\W)?offset\W*$/i
const LINE_CHARACTERS_MAX = 2_000

/** The offsets that the file has for `group`. For one of several groups, lines must name their group. */
export function readOffsetsFile(
  path: string,
  group: string,
  warn: Warn,
  isAlone = true,
): PartitionOffset[] {
  const offsets = new Map<string, PartitionOffset>()
  let hasGroups: boolean | undefined
  for (const [at, written] of readTextFile(path).split('\n').entries()) {
    const line = written.trim()
    const isShort = line.length <= LINE_CHARACTERS_MAX
    if (/^[,;\t]*$/.test(line) || (isShort && HEADING.test(line))) continue
    const row = isShort ? ROW.exec(line) : null
    if (row === null) {
      throw usageError(
        `${path}: line ${at + 1} is not topic,partition,offset: '${line.slice(0, 60)}'`,
      )
    }
    const [, topic = '', partition = '', offset = ''] = row
    const owner = line.slice(0, row.index).trim()
    // An offset with a thousands separator would pass for a line of another group.
    hasGroups ??= owner !== ''
    if (hasGroups !== (owner !== '')) {
      throw usageError(
        `${path}: line ${at + 1} has another number of fields than the lines before it`,
      )
    }
    if (!hasGroups && !isAlone)
      throw usageError(`${path}: for several groups, each line is group,topic,partition,offset`)
    const unquoted = /^".*"$/.test(owner) ? owner.slice(1, -1).replaceAll('""', '"') : owner
    if (owner !== '' && unquoted !== group) {
      if (isAlone) warn(`${path}: the lines of groups other than ${group} are ignored`)
      continue
    }
    const name = `${topic}-${Number(partition)}`
    if (offsets.has(name)) throw usageError(`${path}: line ${at + 1}: ${name} is listed twice`)
    offsets.set(name, { topic, partition: Number(partition), offset: BigInt(offset) })
  }
  if (offsets.size === 0 && isAlone) throw usageError(`${path} has no offsets for group ${group}`)
  return [...offsets.values()]
}

/** The offsets as such a file, for one group. */
export function offsetsCsv(offsets: readonly PartitionOffset[]): string {
  return offsets.map(({ topic, partition, offset }) => `${topic},${partition},${offset}\n`).join('')
}
