// `kafka-get-offsets`: one offset of each partition that is chosen.

import { CommandError, usageError } from '@actorlog/cli/command-parts'
import { partitionName } from '@actorlog/operations'
import type { Flags } from './flags.ts'
import { type Call, connected, print, type Script, topicPattern } from './script.ts'

/** The last moment that a Date can hold. */
const MAX_DATE_MS = 8.64e15
/** Values of --time that Kafka has, and our client cannot ask for. */
const OTHER_TIMES = /^(-[3-6]|max-timestamp|earliest-local|latest-tiered|earliest-pending-upload)$/

interface Choice {
  readonly topics: RegExp
  has(partition: number): boolean
}

export const getOffsets: Script = {
  flags: {
    switches: ['exclude-internal-topics'],
    valued: ['broker-list', 'topic', 'partitions', 'topic-partitions', 'time'],
  },
  async run(call) {
    const { flags, warn } = call
    const choices = choicesOf(flags)
    const at = timeOf(call)
    const choicesFor = (name: string): Choice[] => choices.filter((it) => it.topics.test(name))
    await connected(call, async ({ admin }) => {
      const all = await admin.listTopics({ internal: !flags.has('exclude-internal-topics') })
      const names = all.map(({ name }) => name).filter((name) => choicesFor(name).length > 0)
      const chosen = (await admin.describeTopics(names, { offsets: false }))
        .flatMap(({ name, partitions }) =>
          partitions.map(({ partition }) => ({ topic: name, partition })),
        )
        .filter(({ topic, partition }) => choicesFor(topic).some((it) => it.has(partition)))
      if (chosen.length === 0) {
        throw new CommandError('no partition matches', {
          code: 'UNKNOWN_TOPIC_OR_PARTITION',
          exitCode: 1,
        })
      }
      const found = await admin.listOffsets(chosen, at, {
        onUnavailable: ({ message }) => warn(message),
      })
      // Kafka sorts them as texts, so partition 10 comes before 2.
      found.sort((a, b) => (partitionName(a) < partitionName(b) ? -1 : 1))
      for (const { topic, partition, offset } of found)
        if (offset !== undefined) print(call, `${topic}:${partition}:${offset}`)
    })
  },
}

function timeOf({ flags, unsupported }: Call): 'earliest' | 'latest' | Date {
  const typed = flags.one('time') ?? 'latest'
  if (typed === 'latest' || typed === '-1') return 'latest'
  if (typed === 'earliest' || typed === '-2') return 'earliest'
  if (/^\d+$/.test(typed)) return new Date(Math.min(Number(typed), MAX_DATE_MS))
  if (OTHER_TIMES.test(typed)) unsupported(`--time ${typed}`)
  throw usageError(
    `actorlog's kafka-get-offsets does not support --time ${typed}: use latest, earliest, or milliseconds since 1970`,
  )
}

function choicesOf(flags: Flags): Choice[] {
  const rules = flags.one('topic-partitions')
  if (rules !== undefined) {
    if (flags.has('topic', 'partitions'))
      throw usageError('--topic-partitions replaces --topic and --partitions')
    // An empty rule matches everything, but Kafka drops those at the end.
    return rules.replace(/,+$/, '').split(',').map(choiceOf)
  }
  const typed = flags.one('partitions')
  if (typed && !/^\d+(,\d+)*,*$/.test(typed))
    throw usageError('--partitions takes numbers, such as 0,2')
  const numbers = typed?.match(/\d+/g)?.map(Number)
  return [
    {
      topics: topicPattern(flags.one('topic') ?? '.*'),
      has: (it) => numbers?.includes(it) ?? true,
    },
  ]
}

function choiceOf(rule: string): Choice {
  const [, topics, from, dash, before] = /^([^:]*)(?::(\d*)(-(\d*))?)?$/.exec(rule) ?? []
  if (topics === undefined)
    throw usageError(`--topic-partitions takes rules such as orders:0 or orders:1-3, not ${rule}`)
  const first = Number(from || 0)
  const end = from && !dash ? first + 1 : Number(before || Infinity)
  return { topics: topicPattern(topics || '.*'), has: (it) => it >= first && it < end }
}
