// Rounds of mixed load on three brokers, in which every API is used and nothing may grow. See ../../README.md.
//
//   npm run soak -w test -- [--minutes 10 | --rounds N] [--rate ROUNDS_PER_SECOND] [--plant LEAK]
import process from 'node:process'
import { setTimeout as pause } from 'node:timers/promises'
import { inspect, parseArgs } from 'node:util'
import { eventually } from '@actorlog/assert/eventually'
import { unpack } from '@actorlog/telemetry'
import { scratchFolder } from '../driver/cleanup.ts'
import { drive, report, say } from '../driver/driver.ts'
import { growthOf, type Sample } from './growth.ts'
import { startMixedLoad } from './mixed-load.ts'
import { PLANT_VARIABLE, PLANTED_LEAKS } from './planted-leaks.ts'
import { type SoakCluster, startSoakCluster } from './soak-cluster.ts'
import { Threads } from './thread-memory.ts'
import { countersOf, openDeletedFiles, takeVitals } from './vitals.ts'

/** The first part of a run is not judged: caches fill, code is compiled, and nothing has expired yet. */
const WARM_UP_SHARE = 1 / 3
const SAMPLES = 12
const ERRORS_MAX = 20
const RELEASE_MS_MAX = 30_000
/** What Node keeps for its own streams; all else must be gone. */
const STANDARD = new Set(['TTYWrap', 'PipeWrap', 'FSReqCallback', 'Timeout', 'Immediate'])

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '10' },
    rounds: { type: 'string' },
    rate: { type: 'string', default: 'Infinity' },
    plant: { type: 'string' },
  },
})
for (const name of ['minutes', 'rounds', 'rate'] as const) {
  if (!(Number(values[name] ?? 1) > 0)) refuse(`--${name} takes a number above 0`)
}
if (values.plant !== undefined && !Object.hasOwn(PLANTED_LEAKS, values.plant))
  refuse(`--plant takes ${Object.keys(PLANTED_LEAKS).join(' or ')}`)
process.env[PLANT_VARIABLE] = values.plant ?? ''

const faults: string[] = []
const folder = scratchFolder('soak')
await soak()
const left = process.getActiveResourcesInfo().filter((name) => !STANDARD.has(name))
if (left.length > 0) faults.push(`still open after close: ${left.join(', ')}`)
report('nothing is left, and no client or broker has failed', faults)

async function soak(): Promise<void> {
  using threads = new Threads()
  const started = await startSoakCluster(folder)
  started.cluster.onEvent((event) => {
    if (event['state'] === 'failed') note(`a broker has failed: ${JSON.stringify(event)}`)
  })
  try {
    judge(await loaded(started, threads))
    await untilReleased(started).catch((error: unknown) => note(String(error)))
  } finally {
    await started.cluster.close()
  }
}

/** Without clients there is nothing to hold. This finds a single descriptor, which the slope would take for noise. */
async function untilReleased({ cluster }: SoakCluster): Promise<void> {
  const blocks = async (): Promise<number[]> =>
    ['memory.arena_blocks', 'memory.arena_lent_blocks'].flatMap(await countersOf(cluster))
  // A fetch between brokers may be on its way.
  const isEmpty = async (): Promise<boolean> => (await blocks()).every((count) => count <= 1)
  await eventually(isEmpty, {
    what: 'the arenas are empty',
    timeoutMs: RELEASE_MS_MAX,
    seen: blocks,
  })
  if (process.platform !== 'linux')
    return say('skipped the check for deleted files: it needs Linux')
  const deleted = (): string[] => openDeletedFiles(folder)
  await eventually(() => deleted().length === 0, {
    what: 'no deleted file is open',
    timeoutMs: RELEASE_MS_MAX,
    seen: deleted,
  })
}

/** Runs all rounds; resolves to the samples after the warm-up. */
async function loaded(started: SoakCluster, threads: Threads): Promise<Sample[]> {
  const { cluster } = started
  await using load = await startMixedLoad(started, (error) => note(inspect(error)))
  const begun = performance.now()
  const samples: Sample[] = []
  let warm = new Map<string, number>()
  let progress = 0
  function* schedule(): Generator<'load'> {
    while (progress < 1 && faults.length < ERRORS_MAX) yield 'load'
  }
  const sample = async (rounds: number): Promise<string | undefined> => {
    const minutes = (performance.now() - begun) / 60_000
    progress = values.rounds ? rounds / Number(values.rounds) : minutes / Number(values.minutes)
    const judged = (progress - WARM_UP_SHARE) / (1 - WARM_UP_SHARE)
    if (judged < samples.length / (SAMPLES - 1)) return undefined
    if (samples.length === 0) warm = await answeredBy(started)
    const vitals = await takeVitals(cluster, await threads.measure())
    samples.push({ rounds, vitals })
    const held = [...vitals].map(([name, { value }]) => `${name} ${value}`)
    const { user, system } = process.cpuUsage()
    return `${((user + system) / 1e6).toFixed(0)} CPU-s, ${held.join(', ')}`
  }
  const round = (at: number) => Promise.all([load.round(at + 1), pause(1000 / Number(values.rate))])
  await drive({ faults: { load: round }, schedule: schedule(), settle: sample })
  const answered = await answeredBy(started)
  const added = (name: string): number => (answered.get(name) ?? 0) - (warm.get(name) ?? 0)
  const advertised = (await load.client.admin.apiVersions()).map(({ name }) => name)
  const unused = advertised.filter((name) => added(name) === 0)
  const requests = advertised.reduce((sum, name) => sum + added(name), 0)
  report(
    `all ${advertised.length} APIs are among the ${requests} requests after the warm-up`,
    unused,
  )
  return samples
}

/** Requests by the name of their API, as the brokers have counted them. They do not count those of a login. */
async function answeredBy({ cluster, logins }: SoakCluster): Promise<Map<string, number>> {
  const counts = new Map(['SaslHandshake', 'SaslAuthenticate'].map((name) => [name, logins]))
  for (const { traffic } of await cluster.measures.brokers('traffic')) {
    for (const { request, total } of traffic.requests) {
      const name = request === 'FetchConsumer' ? 'Fetch' : request
      counts.set(name, (counts.get(name) ?? 0) + unpack(total).count)
    }
  }
  return counts
}

function judge(samples: readonly Sample[]): void {
  for (const { name, perRound, allowedPerRound } of growthOf(samples)) {
    const line = `${name}: ${perRound.toFixed(3)} a round, allowed ${allowedPerRound.toFixed(3)}`
    report(line, perRound <= allowedPerRound ? [] : ['it grows'])
  }
}

/** Says it at once, and its first line again at the end. */
function note(fault: string): void {
  say(fault)
  faults.push(fault.split('\n', 1).join())
}

function refuse(why: string): never {
  process.stderr.write(`${why}\n`)
  process.exit(2)
}
