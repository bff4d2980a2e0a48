// The processes of the service under load, replaced one at a time; and the judgement of all that they have done.
import { execFile } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { System } from 'actorlog/actors'
import { report } from '../../src/driver/driver.ts'
import { Members } from '../../src/driver/members.ts'
import { LEDGER } from '../entities/bank.mjs'
import { judge } from '../entities/judge.mjs'
import { Load } from '../entities/load.mjs'
import { customerOf, OrderLoad } from './order-load.mjs'
import { Clean, Orders, Totals } from './service.mjs'

const PROJECT = fileURLToPath(new URL('../..', import.meta.url))
export const WAIT_MS = 240_000
const STALLED_MS = 5000

export class Rollout {
  #options
  #started = 0
  #loads = []
  #orders

  /** `admin` and `caller` are clusters; `folder`, `bootstrap`, `sasl`, `env` and `flags` are for processes and commands. */
  static async start(options, releases) {
    const { admin, caller } = options
    await admin.admin.createTopics([{ name: LEDGER, partitions: 1 }, Orders, Clean, Totals])
    const rollout = new Rollout()
    rollout.#options = options
    rollout.system = await System.start({ workers: 0, cluster: caller })
    // The load gets the failures of its tells itself.
    rollout.system.watch(() => {})
    rollout.members = new Members(
      WAIT_MS,
      releases.map((release, at) => rollout.#member(at, release)),
    )
    await rollout.members.shared()
    rollout.#orders = new OrderLoad(admin)
    return rollout
  }

  /** Calls accounts that nobody has called yet. The callers of earlier loads may all wait for newer code by now. */
  addLoad() {
    for (const load of this.#loads) void load.stop()
    const load = new Load(this.system, this.#options.admin, {
      prefix: `${this.#loads.length}-`,
      accounts: 60,
      callers: 12,
      // A handler whose ask waits for newer code runs again when that times out.
      asks: false,
      describe: () => this.describe(),
    })
    this.#loads.push(load)
    return load
  }

  /** Stops a process in the middle of its outside calls, and starts `release` in its place. */
  async replace(at, release) {
    const calls = this.members.all[at].options.env.SERVICE_CALLS
    const transfers = () => linesOf(calls).filter((line) => line.startsWith('transfer')).length
    const before = transfers()
    let last = { count: before, at: Number.NEGATIVE_INFINITY }
    await this.members.until('the process makes outside calls', () => {
      const [count, now] = [transfers(), performance.now()]
      // While releases are mixed, each caller soon meets an account that waits for newer code.
      if (count === last.count && now - last.at < STALLED_MS) return false
      if (count === last.count) this.addLoad()
      last = { count, at: now }
      return count >= before + 10
    })
    await this.members.replace(at, 'SIGTERM', this.#member(at, release))
    await this.members.shared()
  }

  async replaceAll(release) {
    for (const at of this.members.all.keys()) await this.replace(at, release)
  }

  /** The figures of the bank, from the installed command. */
  async describe() {
    const { bootstrap, flags = [] } = this.#options
    const command = join(PROJECT, 'node_modules/actorlog/bin/actorlog.js')
    const words = [command, 'entity', 'list', 'account', '--json', '-b', bootstrap, ...flags]
    return JSON.parse((await promisify(execFile)(process.execPath, words)).stdout)
  }

  /** Ends the load, and prints the checks of the results. */
  async finish() {
    const [totals] = await Promise.all([
      this.#orders.finish(),
      ...this.#loads.map((load) => load.stop()),
    ])
    const { ledger, kind } = await this.#loads[0].evidence()
    const balances = await Promise.all(this.#loads.map((load) => load.balances()))
    const orders = new Map(this.#loads.flatMap((load) => [...load.orders]))
    const wrong = judge({
      ledger,
      orders,
      balances: new Map(balances.flatMap((each) => [...each])),
    })
    report(`the bank is exact after ${orders.size} orders`, Object.values(wrong).flat())
    report(`the chain's windows are exact after ${totals.records} records`, totals.wrong)
    const topics = await this.#options.admin.admin.listTopics()
    const names = topics.map(({ name }) => name).filter((name) => name.endsWith('dead-letters'))
    const described = await this.#options.admin.admin.describeTopics(names)
    report('there is no dead letter', [
      ...(kind.deadLetters === 0 ? [] : [`the bank counts ${kind.deadLetters}`]),
      ...described
        .filter(({ partitions }) => partitions.some(({ highWatermark }) => highWatermark !== 0n))
        .map(({ name }) => `${name} has records`),
    ])
  }

  /** The outside calls of all processes that there have been, without the repeats that the manual allows. */
  get calls() {
    return this.members.started.flatMap(({ options, failures }) => {
      const isHeld = (key) =>
        failures.some((it) => it.includes(` count/${key}: `) && /stored with version/.test(it))
      return withoutAllowedRepeats(linesOf(options.env.SERVICE_CALLS), isHeld)
    })
  }

  /** The second keeps its state in memory, the others on disk. */
  #member(at, { version }) {
    const { folder, bootstrap, sasl, env } = this.#options
    return {
      bootstrap,
      file: join(PROJECT, 'compatibility/hosted-kafka/service.mjs'),
      run: { account: 6, clean: 3, count: 2 },
      connect: { sasl },
      system: { workers: 1, stateDir: at === 1 ? undefined : join(folder, `state-${at}`) },
      close: { timeout: '60s' },
      env: { ...env, SERVICE_VERSION: version, SERVICE_CALLS: this.#callsFile(this.#started++) },
    }
  }

  #callsFile(number) {
    return join(this.#options.folder, `calls-${number}`)
  }
}

/**
 * After a rollback, a window of newer code cannot close. That is a failure of its key, after which "functions run again
 * for the records that were not committed". So the process that has reported it may repeat that key's latest calls of
 * `count`, once and in their order.
 */
function withoutAllowedRepeats(calls, isHeld) {
  const byKey = new Map()
  for (const [at, call] of calls.entries()) {
    const [name, id] = call.split(' ')
    const key = customerOf(id)
    if (name === 'count' && isHeld(key)) byKey.set(key, [...(byKey.get(key) ?? []), at])
  }
  const allowed = new Set()
  for (const places of byKey.values()) {
    const own = places.map((at) => calls[at])
    const again = own.findIndex((call, at) => own.indexOf(call) < at)
    if (again === -1) continue
    const latest = own.slice(own.indexOf(own[again]), again)
    for (const [at, call] of latest.entries()) {
      if (own[again + at] !== call) break
      allowed.add(places[again + at])
    }
  }
  return calls.filter((_, at) => !allowed.has(at))
}

function linesOf(file) {
  return existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : []
}
