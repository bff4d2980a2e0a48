// The brokers under an application: three of ours, or one node of Apache Kafka that a `run` script has started.
import { spawn } from 'node:child_process'
import process from 'node:process'
import { Cluster } from 'actorlog'
import { atExit } from './cleanup.ts'

export interface Brokers {
  readonly bootstrap: string
  readonly count: number
  /** Kills a broker, waits for `meanwhile`, and brings it back. Apache Kafka's only node starts again at once. */
  kill(turn: number, meanwhile: () => Promise<unknown>): Promise<void>
}

/** `foreign` is empty, or the address, pid and command of Apache Kafka, as `checks_on_apache_kafka` passes them. */
export async function startBrokers(
  foreign: readonly string[],
  options: Parameters<typeof Cluster.start>[0],
): Promise<Brokers> {
  const [bootstrap, firstPid, command = '', ...words] = foreign
  if (bootstrap === undefined) {
    const own = await Cluster.start({ brokers: 3, port: 'auto', storage: 'durable', ...options })
    return { bootstrap: own.bootstrapServers, count: 3, kill: killBroker.bind(null, own, '120s') }
  }
  let pid = Number(firstPid)
  const kill: Brokers['kill'] = async (_, meanwhile) => {
    process.kill(pid, 'SIGKILL')
    const node = spawn(command, words, { stdio: 'ignore' })
    atExit(() => node.kill('SIGKILL'))
    pid = Number(node.pid)
    await meanwhile()
  }
  return { bootstrap, count: 1, kill }
}

/** Our three brokers take turns. The cluster must be healthy again within `timeout`. */
export async function killBroker(
  cluster: Cluster,
  timeout: `${number}s`,
  turn: number,
  meanwhile: () => Promise<unknown>,
): Promise<void> {
  const fault = await cluster.chaos.kill(1 + (turn % 3))
  await meanwhile()
  await fault.heal()
  await cluster.until.healthy({ timeout })
}
