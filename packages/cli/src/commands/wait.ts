// `actorlog wait`: blocks until a condition holds, or reports what is missing.

import type { Client, PartialOptions, TopicDescription } from '@actorlog/client'
import { livenessOf, withoutUnfenced } from '@actorlog/operations'
import { findGroup, workLeft } from '@actorlog/operations/groups'
import { openTransactionsText } from '@actorlog/operations/records'
import { plural } from '@actorlog/user-io/text'
import { type Command, Option } from 'commander'
import { CommandError, usageError } from '../command-error.ts'
import { askStatus } from '../control/control-client.ts'
import { findControl } from '../control/find-control.ts'
import { type Cutoff, withCutoff } from '../cutoff.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { notRunning } from '../life/find-life.ts'
import { withClient } from '../session.ts'
import { healthOf, isDown } from './status.ts'

const lookEveryMs = 50
/** The time of a look that begins just before the timeout. */
const lastLookMs = 3_000

/** The time to ask the brokers whether the metadata in the error of a timeout is out of date. */
const checkMs = 2_000

/** What is missing by the metadata. `checked` also asks the brokers, which is too slow for every look. */
interface Unchecked {
  readonly text: string
  checked(): Promise<string>
}

/** What is still missing; undefined once the condition holds. */
type Look = () => Promise<string | Unchecked | undefined>

/** What one partition lacks. */
type Missing = (partition: TopicDescription['partitions'][number]) => string | undefined

/** A topic, and the only partition of interest, if any. */
interface Wanted {
  readonly topic: string
  readonly only: number | undefined
}

export function waitCommand(io: Io): Command {
  const wait = command('wait', 'wait for a condition; exit 4 if it is not met in time')
  const ready = withGlobals(command('ready', 'wait until the cluster is running and healthy'), {
    talks: false,
  })
  ready.action(async (options: Record<string, unknown>) => {
    const globals = globalsOf(options)
    await withCutoff(io, globals.timeoutMs, (cutoff) =>
      until(globals, cutoff, () => lookReady(io, globals)),
    )
  })
  const leader = withGlobals(command('leader', 'wait until partitions have a leader'))
    .argument('<topic>')
    .argument('[partition]', 'default: all')
    .option('--not <broker>', 'a leader other than this broker')
    .action(
      async (topic: string, partition: string | undefined, options: Record<string, unknown>) => {
        const globals = globalsOf(options)
        const only = wholeNumber(partition, 'partition', { min: 0 })
        const not = wholeNumber(options['not'] as string | undefined, '--not', { min: 0 })
        await untilPartitions(io, globals, { topic, only }, (each) => {
          if (each.leader < 0) return 'has no leader'
          return each.leader === not ? `is led by ${not}` : undefined
        })
      },
    )
  const isr = withGlobals(command('isr', 'wait until enough replicas are in sync'))
    .argument('<topic>')
    .argument('[count]', 'number of replicas; default: all')
    .option('-p, --partition <partition>', 'only this partition')
    .action(async (topic: string, count: string | undefined, options: Record<string, unknown>) => {
      const globals = globalsOf(options)
      const wanted = wholeNumber(count, 'count', { min: 1 })
      const only = wholeNumber(options['partition'] as string | undefined, '--partition', {
        min: 0,
      })
      await untilPartitions(io, globals, { topic, only }, (each) => {
        const needed = wanted ?? each.replicas.length
        return each.isr.length >= needed
          ? undefined
          : `has ${each.isr.length} of ${needed} replicas in sync`
      })
    })
  wait.action(() => {
    throw usageError(
      'wait needs a condition: ready, leader, isr, lag or group',
      'actorlog wait ready',
      'actorlog wait leader orders',
    )
  })
  return wait
    .addCommand(ready)
    .addCommand(leader)
    .addCommand(isr)
    .addCommand(lagCommand(io))
    .addCommand(groupCommand(io))
}

function lagCommand(io: Io): Command {
  return withGlobals(
    command('lag', "wait until a group's commits are this near the end of its topics"),
  )
    .argument('<group>')
    .argument('[records]', 'default: 0')
    .action(
      async (group: string, records: string | undefined, options: Record<string, unknown>) => {
        const wanted = wholeNumber(records, 'records', { min: 0 }) ?? 0
        await untilCluster(io, globalsOf(options), async (client, call) => {
          const { admin } = client
          const left = await workLeft(client, group, wanted, call)
          if (left === undefined) return undefined
          const text = `group ${group} ${left.text}`
          if (!left.isLag) return text
          const checked = async (): Promise<string> => {
            const brief = { ...call, timeout: checkMs }
            // The timeout is the error to report, even if no broker can be asked.
            const found = await findGroup(admin, group, brief).catch(() => undefined)
            const open = await openTransactionsText(admin, found?.offsets ?? [], 0, brief)
            return open === undefined ? text : `${text}; ${open}`
          }
          return { text, checked }
        })
      },
    )
}

function groupCommand(io: Io): Command {
  return withGlobals(command('group', 'wait until a group is stable'))
    .argument('<group>')
    .option('--members <count>', 'with exactly this many members')
    .addOption(new Option('--state <state>', 'default: stable').choices(['stable', 'empty']))
    .action(async (group: string, options: { members?: string; state?: string }) => {
      const count = wholeNumber(options.members, '--members', { min: 0 })
      const wanted = options.state ?? (count === 0 ? 'empty' : 'stable')
      await untilCluster(io, globalsOf(options), async ({ admin }, call) => {
        const found = await findGroup(admin, group, call)
        if (found === undefined) return `group ${group} does not exist`
        const { state, members } = found
        const isMet = state.toLowerCase() === wanted && members.length === (count ?? members.length)
        return isMet
          ? undefined
          : `group ${group} is ${state}, with ${plural(members.length, 'member')}`
      })
    })
}

async function untilPartitions(
  io: Io,
  globals: Globals,
  wanted: Wanted,
  missing: Missing,
): Promise<void> {
  await untilCluster(io, globals, (client, { timeout }) => lookAt(client, wanted, missing, timeout))
}

async function untilCluster(
  io: Io,
  globals: Globals,
  look: (client: Client, call: PartialOptions & { timeout: number }) => ReturnType<Look>,
): Promise<void> {
  const wait = (client: Client, cutoff: Cutoff): Promise<void> =>
    until(globals, cutoff, () =>
      // A silent leader hides only its own offsets, and the error at the timeout names it.
      look(client, { timeout: cutoff.remainingMs + lastLookMs, onUnavailable: () => {} }),
    )
  await withClient(io, { ...globals, limitMs: globals.timeoutMs }, wait, {
    guessMs: globals.timeoutMs,
    endsItself: true,
  })
}

async function until(globals: Globals, cutoff: Cutoff, look: Look): Promise<void> {
  for (;;) {
    const missing = await look()
    if (missing === undefined) return
    await cutoff.pause(lookEveryMs)
    if (cutoff.isTimedOut) {
      const text = typeof missing === 'string' ? missing : await missing.checked()
      throw new CommandError(`timed out after ${globals.timeoutMs} ms: ${text}`, {
        code: 'FOUND_WANTING',
        exitCode: exitCodes.foundWanting,
      })
    }
    if (cutoff.isReached) throw cutoff.error(typeof missing === 'string' ? missing : missing.text)
  }
}

async function lookReady(io: Io, globals: Globals): Promise<string | undefined> {
  const { found: file, life } = await findControl(io, globals, 'quick')
  if (file === undefined) return notRunning(io.env, life).message
  try {
    const status = await askStatus(file, globals.timeoutMs, io.interrupted)
    const health = healthOf(status)
    if (health !== 'healthy' && health !== 'degraded') return `the cluster is ${health}`
    // Clients do not miss a broker without replicas, such as a drained one.
    const missed = status.brokers.find((it) => isDown(it) && it.replicas !== 0)
    return missed && `broker ${missed.id} is ${missed.state}`
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
}

async function lookAt(
  client: Client,
  { topic, only }: Wanted,
  missing: Missing,
  remainingMs: number,
): ReturnType<Look> {
  const endsAt = performance.now() + remainingMs
  const listed = await client.admin.listTopics({ internal: true })
  if (!listed.some((each) => each.name === topic)) return `topic ${topic} does not exist`
  const [described] = await client.admin.describeTopics([topic], { offsets: false })
  const partitions = (described?.partitions ?? []).filter(
    (each) => only === undefined || each.partition === only,
  )
  if (partitions.length === 0) return `${topic} has no partition ${only}`
  for (const each of partitions) {
    const what = missing(each)
    if (what === undefined) continue
    const name = `${topic}-${each.partition}`
    const text = `${name} ${what}`
    const checked = (): Promise<string> =>
      livenessOf(client.admin, checkMs).then(
        (liveness) => `${name} ${missing(withoutUnfenced(each, liveness)) ?? what}`,
        // The timeout is the error to report, even if no broker can be asked.
        () => text,
      )
    return { text, checked }
  }
  const liveness = await livenessOf(client.admin, endsAt - performance.now())
  for (const each of partitions) {
    const name = `${topic}-${each.partition}`
    if (liveness.silent.includes(each.leader))
      return `${name} is led by broker ${each.leader}, which does not respond`
    const what = missing(withoutUnfenced(each, liveness))
    if (what !== undefined) return `${name} ${what}, and no controller responds`
  }
  return undefined
}
