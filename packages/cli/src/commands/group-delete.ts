// `actorlog group delete` and `group offset-delete`: remove whole groups, or some of a group's committed offsets.

import type { Admin, GroupDescription, TopicPartition } from '@actorlog/client'
import { noPartition, partitionName } from '@actorlog/operations'
import { expectOwnOffsets, positionText, programOf } from '@actorlog/operations/groups'
import { deleteGroup } from '@actorlog/operations/topics'
import type { Command } from 'commander'
import { usageError } from '../command-error.ts'
import { command, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { allOf, eachOf } from '../output/outcomes.ts'
import { warner } from '../output/warning.ts'
import { confirmedOnCluster, withClient } from '../session.ts'

type Exit = (code: number) => void

/** A topic on the command line; without partitions it stands for all of them. */
interface Chosen {
  readonly topic: string
  readonly partitions: readonly number[] | undefined
}

export function groupDeleteCommand(io: Io, exit: Exit): Command {
  return withGlobals(
    command('delete', 'delete groups without members, and their offsets', 'deletes'),
  )
    .argument('<group...>')
    .option('-y, --yes', 'skip the confirmation')
    .action(async (names: string[], _own: object, its: Command) => {
      const options = its.optsWithGlobals()
      const globals = globalsOf(options)
      const what = `delete ${names.join(', ')} and all committed offsets`
      if (!(await confirmedOnCluster(io, globals, options['yes'] === true, what))) return
      await withClient(io, globals, (client) =>
        allOf(io, exit, globals, { head: 'group', names: [...new Set(names)] }, async (name) => {
          const call = { timeout: globals.timeoutMs }
          await deleteGroup(client.admin, name, call)
          // That is how a program is retired, so it is not refused. The group is gone even if this look fails.
          const program = await programOf(client, name, call).catch(() => undefined)
          if (program !== undefined)
            warner(io, globals)(`${positionText(program)}: if it runs again, it goes on there`)
          return 'OK'
        }),
      )
    })
}

export function offsetDeleteCommand(io: Io, exit: Exit): Command {
  return withGlobals(
    command('offset-delete', 'delete committed offsets of topics that no member reads', 'deletes'),
  )
    .argument('<group>')
    .argument('<topic...>', 'a topic, or some of its partitions: orders:0,2')
    .option('-y, --yes', 'skip the confirmation')
    .action(async (group: string, words: string[], _own: object, its: Command) => {
      const options = its.optsWithGlobals()
      const globals = globalsOf(options)
      const timeout = globals.timeoutMs
      const chosen = words.map(chosenOf)
      const what = `delete the offsets of ${group} for ${words.join(' ')}`
      if (!(await confirmedOnCluster(io, globals, options['yes'] === true, what))) return
      await withClient(io, globals, async (client) => {
        const { admin } = client
        const [described] = await admin.describeGroups([group], {
          timeout,
          lag: 'offsets',
          onUnavailable: () => {},
        })
        if (described?.protocolType === 'share') {
          if (chosen.some(({ partitions }) => partitions !== undefined)) {
            throw usageError('the offsets of a share group can only be deleted for whole topics')
          }
          const names = chosen.map(({ topic }) => topic)
          return await eachOf(io, exit, globals, { head: 'topic', names }, async (topic) => {
            await admin.deleteShareGroupOffsets(group, [topic], { timeout })
            return 'OK'
          })
        }
        const topics = chosen.map(({ topic }) => topic)
        await expectOwnOffsets(client, group, topics, { timeout })
        const places = await placesOf(admin, chosen, timeout)
        const committed = committedIn(described)
        const names = [...places.keys()]
        await eachOf(io, exit, globals, { head: 'partition', names }, async (name) => {
          await admin.deleteGroupOffsets(group, [places.get(name) ?? []].flat(), { timeout })
          return committed.has(name) ? 'OK' : 'no offset'
        })
      })
    })
}

function chosenOf(word: string): Chosen {
  const at = word.indexOf(':')
  if (at < 0) return { topic: word, partitions: undefined }
  const partitions = word
    .slice(at + 1)
    .split(',')
    .flatMap((typed) => wholeNumber(typed, 'a partition', { min: 0 }) ?? [])
  return { topic: word.slice(0, at), partitions }
}

/** The chosen partitions by name. */
async function placesOf(
  admin: Admin,
  chosen: readonly Chosen[],
  timeout: number,
): Promise<Map<string, TopicPartition>> {
  const names = [...new Set(chosen.map(({ topic }) => topic))]
  const described = await admin.describeTopics(names, { timeout, offsets: false })
  const topics = new Map(described.map(({ name, partitions }) => [name, partitions]))
  const places = chosen.flatMap(({ topic, partitions }) => {
    const all = topics.get(topic) ?? []
    const missing = partitions?.find((partition) => partition >= all.length)
    if (missing !== undefined) throw noPartition(topic, missing, all.length)
    return (partitions ?? all.map(({ partition }) => partition)).map((partition) => ({
      topic,
      partition,
    }))
  })
  return new Map(places.map((place) => [partitionName(place), place]))
}

function committedIn(group: GroupDescription | undefined): Set<string> {
  return new Set(
    group?.offsets.filter(({ committed }) => committed !== undefined).map(partitionName),
  )
}
