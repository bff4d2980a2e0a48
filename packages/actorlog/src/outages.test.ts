// Every command, route and metric against a cluster with a killed broker, a paused broker, an offline partition and no
// controller. The rows are in fixtures/command-rows.ts and fixtures/route-rows.ts.
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { setTimeout } from 'node:timers/promises'
import { eventually } from '@actorlog/assert/eventually'
import { allCommands } from '@actorlog/cli/help'
import type { Io } from '@actorlog/cli/io'
import type { Expected, Row } from '@actorlog/cli/testing'
import {
  type BrokenCluster,
  brokenCluster,
  COMMAND_ROWS,
  NOT_CALLED,
  ROUTE_ROWS,
  runAttended,
  runCommand,
  STATES,
  type State,
  WITHOUT_CLUSTER,
} from '@actorlog/cli/testing'
import { Cluster } from '@actorlog/cluster-api'
import { scriptTable } from '@actorlog/container-stand-in/scripts'
import { routes } from '@actorlog/http-api/testing'
import { groupLag } from '@actorlog/operations/groups'
import t from 'tap'
import { main } from './main.ts'

t.setTimeout(600_000)

const WAITING_MS = 5_000
/** A command that ignores its --timeout waits for 30 s or longer. */
const WAITING_MS_MAX = 28_000

const interrupted = new AbortController().signal
const stream = { write: () => true, once: () => {} }
const io = { env: {}, stdin: Readable.from([]), stdout: stream, stderr: stream, interrupted }
const commands = await allCommands(io as unknown as Io)

function commandOf(line: string): string {
  const [noun = '', verb] = line.split(' ')
  return commands.has(`${noun} ${verb}`) ? `${noun} ${verb}` : noun
}

t.test('every command and every route has a row', async (t) => {
  const used = [...COMMAND_ROWS.map(({ line }) => commandOf(line)), ...Object.keys(WITHOUT_CLUSTER)]
  t.same([...new Set(used)].sort(), [...commands.keys(), ...scriptTable.keys()].sort())
  const lines = [...ROUTE_ROWS.map(({ line }) => line), ...Object.keys(NOT_CALLED)]
  const all = routes.map(({ method, path }) => `${method} ${path}`)
  const hasRow = (route: string): boolean =>
    lines.some((line) => new RegExp(`^${route.replace(/:\w+/, '[^/ ?]+')}($|[ ?])`).test(line))
  t.same(
    all.filter((route) => !hasRow(route)),
    [],
  )
})

async function command({ cluster, env, folder }: BrokenCluster, line: string, { waits }: Expected) {
  const words = line.split(' ').map((word) => word.replace('FOLDER', folder))
  const options = commands.get(commandOf(line))?.options
  // This script takes the address only before its subcommand.
  const at = words[0] === 'kafka-metadata-quorum' ? 1 : words.length
  if (options === undefined) words.splice(at, 0, '--bootstrap-server', cluster.bootstrapServers)
  else if (options.some(({ long }) => long === '--timeout'))
    words.push('--timeout', waits ? `${WAITING_MS}ms` : '2m')
  const beganAt = performance.now()
  const stdin = Readable.from([Buffer.from('a record\n')])
  const { code, stdout, stderr } = await runAttended({ env, stdin, interrupted }, words, main)
  const isLate = waits === true && performance.now() - beganAt > WAITING_MS_MAX
  return { code, output: stdout, names: stderr, isLate }
}

async function route({ cluster: { http } }: BrokenCluster, line: string) {
  const [method = '', path, body] = line.split(' ')
  const headers = { authorization: `Bearer ${http.token}` }
  const response = await fetch(`${http.url}${path}`, { method, headers, ...(body && { body }) })
  const isEndless = /ndjson|jsonl/.test(response.headers.get('content-type') ?? '')
  const text = isEndless ? '' : await response.text()
  if (isEndless) await response.body?.cancel()
  return { code: response.status, output: text, names: text, isLate: false }
}

/** What is wrong with the answer; nothing if it is as expected. */
async function problemsOf(broken: BrokenCluster, state: State, row: Row): Promise<string[]> {
  const expected = row.expected(state)
  const got = await (ROUTE_ROWS.includes(row) ? route : command)(broken, row.line, expected)
  const isRight =
    [expected.code].flat().includes(got.code) &&
    expected.output?.test(got.output) !== false &&
    expected.names?.test(got.names) !== false &&
    !got.isLate
  const shown = { ...got, output: got.output.slice(0, 600), names: got.names.slice(0, 600) }
  return isRight ? [] : [`${state}: ${row.line}: ${JSON.stringify(shown)}`]
}

/** Rows wait side by side but work one at a time, so that a slow machine makes no running broker look silent. */
async function untilDoneOrIdle(work: Promise<unknown>): Promise<void> {
  const done = work.then(() => true)
  const isDoneOrIdle = async (): Promise<boolean> => {
    const before = performance.eventLoopUtilization()
    const isDone = await Promise.race([done, setTimeout(25, false)])
    return isDone || performance.eventLoopUtilization(before).utilization < 0.5
  }
  await eventually(isDoneOrIdle, { intervalMs: 0, timeoutMs: 300_000 })
}

t.test('each gives what can be had, names what is missing, and keeps its timeout', async (t) => {
  const rows = [...ROUTE_ROWS, ...COMMAND_ROWS]
  const clusters = await Promise.all(
    STATES.map(async (state) => [state, await brokenCluster(state)] as const),
  )
  t.teardown(() => Promise.all(clusters.map(([, broken]) => broken[Symbol.asyncDispose]())))
  const [, offline] = clusters[STATES.indexOf('offline partition')] ?? []
  t.match(await offline?.cluster.admin.describeGroups(['readers']), [
    { lag: 16n, isLagPartial: true },
  ])
  if (offline !== undefined)
    t.equal(await groupLag(offline.cluster.admin, 'readers', {}), 'has an unknown lag in orders-1')
  const running: Promise<string[]>[] = []
  for (const row of rows) {
    for (const [state, broken] of clusters) {
      if (row.isLast?.(state)) continue
      const problems = problemsOf(broken, state, row)
      running.push(problems)
      await untilDoneOrIdle(problems)
    }
  }
  const problems = (await Promise.all(running)).flat()
  await Promise.all(
    clusters.map(async ([state, broken]) => {
      for (const row of rows.filter(({ isLast }) => isLast?.(state)))
        problems.push(...(await problemsOf(broken, state, row)))
    }),
  )
  t.same(problems, [])
})

t.test('nothing is saved or moved by start offsets that cannot be read', async (t) => {
  const config = {
    'share.coordinator.state.topic.num.partitions': 1,
    'share.coordinator.state.topic.min.isr': 1,
  }
  await using cluster = await Cluster.start({ brokers: 3, port: 'auto', config })
  const { admin, chaos } = cluster
  await admin.createTopics([{ name: 'orders', assignment: [[1]] }])
  await admin.alterShareGroupOffsets('jobs', [{ topic: 'orders', partition: 0, offset: 0n }])
  await admin.reassignPartitions([{ topic: '__share_group_state', partition: 0, replicas: [2] }])
  await eventually(async () => (await admin.listReassignments()).length === 0, { intervalMs: 0 })
  await chaos.kill(2)
  const path = join(t.testdir(), 'saved.snapshot')
  for (const line of [`snapshot save ${path}`, 'group seek jobs --to end --execute']) {
    const said = await runCommand(...line.split(' '), '-b', cluster.bootstrapServers)
    t.match(said, { code: 1, stderr: /share group jobs in orders-0 cannot be read/ }, line)
  }
})
