// `actorlog broker`: the brokers of a cluster, and what each one leads and stores.

import type {
  Admin,
  BrokerDescription,
  ConfigDescription,
  TopicDescription,
} from '@actorlog/client'
import { ActorlogError } from '@actorlog/client'
import {
  livenessOf,
  mayBeOutage,
  type PartialAnswer,
  warnIfStale,
  withoutUnfenced,
} from '@actorlog/operations'
import { sizesOf } from '@actorlog/operations/partitions'
import { allTopics } from '@actorlog/operations/topics'
import type { Warn } from '@actorlog/user-io'
import { jsonLine, plural, printable } from '@actorlog/user-io/text'
import type { Command } from 'commander'
import { CommandError } from '../command-error.ts'
import type { RunFile } from '../control/run-file.ts'
import { exitCodes } from '../exit-codes.ts'
import { command, type Globals, globalsOf, wholeNumber, withGlobals } from '../globals.ts'
import type { Io } from '../io.ts'
import { type Endpoint, endpointsOf } from '../listeners/endpoints.ts'
import { sizeCell, table } from '../output/table.ts'
import { warner } from '../output/warning.ts'
import { withPartialAnswer } from '../partial-answer.ts'
import { withClient } from '../session.ts'
import { brokerChangeCommands } from './broker-changes.ts'

const SETTINGS_MS = 5_000

/** A broker with its share of partitions. */
interface BrokerShare extends BrokerDescription {
  readonly controller: boolean
  readonly leads: number
  readonly replicas: number
  /** Replicas that are not in sync. */
  readonly behind: number
  /** What a local cluster with configured listeners advertises on each. */
  readonly listeners?: readonly Omit<Endpoint, 'brokerId'>[]
}

export function brokerCommand(io: Io): Command {
  const broker = withGlobals(command('broker', 'brokers: list, describe, add, drain, remove'))
  broker.action((options: Record<string, unknown>) => list(io, globalsOf(options)))
  const listing = withGlobals(command('list', 'list brokers'))
    .option('--sizes', 'show the size of their logs instead, and the free space')
    .action((own: { sizes?: true }, its: Command) =>
      (own.sizes ? listSizes : list)(io, globalsOf(its.optsWithGlobals())),
    )
  const describing = withGlobals(
    command('describe', 'show the partitions of a broker, and settings that are not defaults'),
  )
    .argument('<id>')
    .action((id: string, _own: object, its: Command) =>
      describe(io, globalsOf(its.optsWithGlobals()), wholeNumber(id, 'broker', { min: 0 }) ?? 0),
    )
  for (const each of [listing, describing, ...brokerChangeCommands(io)]) broker.addCommand(each)
  return broker
}

async function list(io: Io, globals: Globals): Promise<void> {
  await withClient(io, globals, async ({ admin }, cutoff, run) => {
    const { brokers, topics } = await shares(
      admin,
      Math.min(globals.timeoutMs, cutoff.remainingMs),
      run,
      warner(io, globals),
    )
    const holders = new Set(
      topics.flatMap((it) => it.partitions.flatMap(({ replicas }) => replicas)),
    )
    for (const id of holders) {
      if (!brokers.some((it) => it.id === id))
        warner(io, globals)(`broker ${id} has replicas, but is not running`)
    }
    if (globals.json) {
      for (const broker of brokers) io.stdout.write(jsonLine(broker))
      return
    }
    const rows = brokers.map((broker) => [
      broker.id,
      addressOf(broker),
      broker.rack ?? '-',
      broker.leads,
      broker.replicas,
      broker.behind,
      broker.controller ? 'yes' : '-',
    ])
    const heads = ['ID', 'ADDRESS', 'RACK', 'LEADS', 'REPLICAS', 'BEHIND', 'CONTROLLER']
    io.stdout.write(table(heads, rows, io.stdout.columns))
  })
}

async function listSizes(io: Io, globals: Globals): Promise<void> {
  await withPartialAnswer(io, globals, async ({ admin }, partial) => {
    const { brokers } = await sizesOf(admin, partial.values())
    const all = [...brokers].map(([id, it]) => ({
      id,
      ...it,
      topics: Object.fromEntries(it.topics),
    }))
    const rows = all.map((it) => [it.id, sizeCell(it), it.freeBytes ?? '-'])
    io.stdout.write(
      globals.json
        ? all.map((it) => jsonLine(it)).join('')
        : table(['ID', 'BYTES', 'FREE-BYTES'], rows),
    )
  })
}

async function describe(io: Io, globals: Globals, id: number): Promise<void> {
  await withPartialAnswer(io, globals, async ({ admin }, partial, run) => {
    const { timeout } = partial.values()
    const { brokers, topics } = await shares(admin, timeout, run, warner(io, globals))
    const broker = brokers.find((each) => each.id === id)
    if (broker === undefined) throw unknownBroker(id, brokers)
    const chosen = await settingsOf(admin, id, partial)
    const partitions = topics.flatMap(({ name: topic, partitions: its }) =>
      its
        .filter(({ replicas }) => replicas.includes(id))
        .map(({ partition, leader, isr }) => {
          return { topic, partition, leads: leader === id, inSync: isr.includes(id) }
        }),
    )
    if (globals.json) {
      io.stdout.write(jsonLine({ ...broker, partitions, configs: chosen }))
      return
    }
    const rows = partitions.map((each) => [
      each.topic,
      each.partition,
      each.leads ? 'leader' : 'follower',
      each.inSync ? 'yes' : 'no',
    ])
    const where = `${addressOf(broker)}${broker.rack === null ? '' : `  rack ${broker.rack}`}`
    const share = `leads ${broker.leads} of ${plural(broker.replicas, 'replica')}`
    const lines = (chosen ?? []).map(
      ({ name, value }) => `  ${printable(`${name}=${value ?? ''}`)}\n`,
    )
    const its = table(['TOPIC', 'PARTITION', 'ROLE', 'IN-SYNC'], rows, io.stdout.columns)
    io.stdout.write(`broker ${id}  ${printable(where)}  ${share}\n${lines.join('')}\n${its}`)
  })
}

/** Those that are not defaults. Only the broker itself has them; null if it does not respond. */
async function settingsOf(
  admin: Admin,
  id: number,
  partial: PartialAnswer,
): Promise<ConfigDescription[] | null> {
  const { timeout, onUnavailable } = partial.values()
  try {
    const call = { timeout: Math.min(SETTINGS_MS, Math.ceil(timeout / 2)) }
    const all = await admin.describeConfigs({ type: 'broker', name: String(id) }, call)
    return all.filter(({ source }) => source !== 'DEFAULT_CONFIG')
  } catch (error) {
    if (!(error instanceof ActorlogError && mayBeOutage(error))) throw error
    onUnavailable({ message: `settings: broker ${id} does not respond` })
    return null
  }
}

async function shares(
  admin: Admin,
  timeout: number,
  run: RunFile | undefined,
  warn: Warn,
): Promise<{ brokers: BrokerShare[]; topics: TopicDescription[] }> {
  const endsAt = performance.now() + timeout
  const { brokers, controllerId } = await admin.describeCluster({ timeout })
  const described = await allTopics(admin, { internal: true, timeout })
  const liveness = await livenessOf(admin, endsAt - performance.now())
  warnIfStale(warn, liveness)
  const topics = described.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((each) => withoutUnfenced(each, liveness)),
  }))
  const partitions = topics.flatMap((topic) => topic.partitions)
  const endpoints = run === undefined ? [] : endpointsOf(run)
  const shared = brokers.map((broker) => {
    const kept = partitions.filter(({ replicas }) => replicas.includes(broker.id))
    const listeners = endpoints
      .filter(({ brokerId }) => brokerId === broker.id)
      .map(({ listener, protocol, host, port }) => ({ listener, protocol, host, port }))
    const [first] = listeners
    return {
      ...broker,
      // The command may have come to the admin listener, whose address is of no use to clients.
      ...(first && { host: first.host, port: first.port, listeners }),
      // Brokers name one of themselves, even while the quorum has no leader.
      controller: liveness.hasController && broker.id === controllerId,
      leads: kept.filter(({ leader }) => leader === broker.id).length,
      replicas: kept.length,
      behind: kept.filter(({ isr }) => !isr.includes(broker.id)).length,
    }
  })
  return { brokers: shared, topics }
}

function addressOf({ host, port, listeners = [] }: BrokerShare): string {
  if (listeners.length <= 1) return `${host}:${port}`
  return listeners.map((it) => `${it.listener}://${it.host}:${it.port}`).join()
}

function unknownBroker(id: number, brokers: readonly BrokerDescription[]): CommandError {
  return new CommandError(`broker ${id} is not running`, {
    code: 'BROKER_NOT_AVAILABLE',
    exitCode: exitCodes.notFound,
    why: [`running brokers: ${brokers.map((each) => each.id).join(', ')}`],
  })
}
