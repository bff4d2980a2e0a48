// The topics of KAFKA_CREATE_TOPICS, a variable of wurstmeister's image.

import { NEWEST_TOPIC_KEYS } from '@actorlog/config'
import { lengthFault, TOPIC_LENGTH_MAX } from '@actorlog/user-io/input'
import { CommandError, usageError } from '../../command-error.ts'
import type { Provision } from '../provision.ts'
import type { Block } from './block.ts'

const FORM = /^([\w.-]{1,249})(?::([1-9]\d{0,3}|10000))?(?::([1-9]\d?))?(?::(.+))?$/

/**
 * Each is `name:partitions:replicas`, and may have a cleanup policy after that. The image's script hands the
 * policy to `kafka-topics` unquoted, which people use to add `--config NAME=VALUE`.
 */
export function topicsToCreate(block: Block): Provision['topics'] {
  const topics = block.variable('KAFKA_CREATE_TOPICS')
  if (topics === undefined) return []
  try {
    const all = parsed(topics.value, block.variables.get('KAFKA_CREATE_TOPICS_SEPARATOR'))
    block.use(topics.name)
    block.use('KAFKA_CREATE_TOPICS_SEPARATOR')
    return all
  } catch (error) {
    if (!(error instanceof CommandError)) throw error
    block.refuse(topics.name, error.message)
    return []
  }
}

function parsed(value: string, separator: string | undefined): Provision['topics'] {
  // Each of its characters separates; the image's manual spells a line end as the shell does.
  const separators = separator?.replace(/\$+'\\n'/, '\n')
  const lines = Array.from(value, (it) => ((separators || ',').includes(it) ? '\n' : it))
  const text = lines.join('').replace(/["']/g, '').trim()
  const entries = text.split(/(?<!\s|--config)\s+(?!\s|--config)/).filter(Boolean)
  const all = entries.map((entry) => {
    const [word = '', ...pairs] = entry.split(/\s+--config(?:=|\s+)/)
    const settings = pairs.map((pair) => {
      const [, key = pair, value = ''] = /^([^=]+)=(.*)$/.exec(pair) ?? []
      const fault = NEWEST_TOPIC_KEYS.fault(key, value)
      if (fault !== undefined) throw usageError(fault)
      return [key, value] as const
    })
    const tooLong = lengthFault(word.replace(/:.*/s, ''), TOPIC_LENGTH_MAX)
    if (tooLong !== undefined) throw usageError(tooLong)
    const [, name, partitions, replicas, policy] = FORM.exec(word) ?? []
    if (name === undefined || (policy && NEWEST_TOPIC_KEYS.fault('cleanup.policy', policy))) {
      throw usageError(
        `'${word.slice(0, 300)}' does not have the form name:partitions:replicas[:cleanup.policy], with 1 to 10000 partitions and 1 to 99 replicas`,
      )
    }
    return {
      name,
      partitions: partitions === undefined ? undefined : Number(partitions),
      replicas: replicas === undefined ? undefined : Number(replicas),
      config: { ...(policy && { 'cleanup.policy': policy }), ...Object.fromEntries(settings) },
    }
  })
  return all.filter(({ name }, at) => all.findIndex((it) => it.name === name) === at)
}
