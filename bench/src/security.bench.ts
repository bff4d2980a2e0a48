// What protection costs a producer: TLS beside Apache Kafka with the same certificate, and 10,000 ACLs beside a cluster
// without an authorizer. `--only acl,tlsBig` picks loads; `--alone` leaves Apache Kafka out.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { newAuthority, serverCertificate } from '@actorlog/node-ports/local-authority'
import { ApacheKafka } from './apache-kafka.ts'
import { plainBatch } from './batches.ts'
import { bench, type Figure, type Gate } from './bench.ts'
import { BIG, type Load, LoadedCluster, SMALL } from './loaded-cluster.ts'
import { StartedCluster } from './started-cluster.ts'
import { throughputFigures } from './throughput-figures.ts'

const { values } = parseArgs({
  options: {
    only: { type: 'string' },
    alone: { type: 'boolean' },
    gate: { type: 'boolean' },
    'warm-up': { type: 'string', default: '4' },
    rounds: { type: 'string', default: '7' },
  },
})

const ACLS = 10_000
/** With one record in a batch, the check of a request weighs most. */
const SINGLE: Load = { batch: plainBatch(1), records: 40_000, partitions: 3, inFlight: 20 }

const home = mkdtempSync(join(tmpdir(), 'actorlog-security-'))
const figures: Record<string, Figure> = {}
const ratios: Record<string, readonly [string, string]> = {}
const cleanups: (() => PromiseLike<unknown>)[] = []

function isWanted(name: string): boolean {
  return values.only?.split(',').some((it) => name.startsWith(it) || it.startsWith(name)) ?? true
}

async function loaded(
  servers: string,
  pids: readonly number[],
  ca?: string,
): Promise<LoadedCluster> {
  const cluster = await LoadedCluster.connect(servers, pids, ca)
  cleanups.push(() => cluster[Symbol.asyncDispose]())
  return cluster
}

/** Three brokers from a configuration file. */
async function ours(name: string, config: object, ca?: string): Promise<LoadedCluster> {
  const file = join(home, `${name}.json`)
  writeFileSync(file, JSON.stringify(config))
  const cluster = await StartedCluster.start(join(home, name), ['--config', file])
  cleanups.push(() => cluster.stop())
  return await loaded(cluster.bootstrapServers, [cluster.pid], ca)
}

/** The load on one cluster and then on the other, with the ratios of speed and of CPU time. */
function compare(name: string, load: Load, here: LoadedCluster, there?: LoadedCluster): void {
  if (!isWanted(name)) return
  for (const [side, cluster] of Object.entries({ '': here, There: there })) {
    if (cluster === undefined) continue
    Object.assign(
      figures,
      throughputFigures(name, side, () => cluster.produce(load)),
    )
  }
  ratios[name] = [name, `${name}There`]
  ratios[`${name}Cpu`] = [`${name}Cpu`, `${name}CpuThere`]
}

/** Kafka's brokers replicate in plaintext, as ours use no TLS between them. */
async function addTls(): Promise<void> {
  const authority = newAuthority()
  const { cert, key } = serverCertificate(authority, ['localhost', '127.0.0.1'])
  const store = join(home, 'broker.pem')
  writeFileSync(store, key + cert)
  const settings = { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': store }
  const properties = { ...settings, listeners: 'SSL://:0' }
  const here = await ours('tls', { properties }, authority.cert)
  const skipped = values.alone ? '--alone' : ApacheKafka.missing()
  let there: LoadedCluster | undefined
  if (skipped === undefined) {
    const kafka = await ApacheKafka.start({ secured: 'SSL', settings })
    cleanups.push(() => kafka.stop())
    there = await loaded(kafka.securedServers, kafka.pids, authority.cert)
  } else console.error(`skipped: Apache Kafka (${skipped})`)
  compare('tlsBig', BIG, here, there)
  compare('tlsSmall', SMALL, here, there)
}

/** The producer is no super user. A tenth of the ACLs are its own, and half are prefixes, of many lengths. */
async function addAcls(): Promise<void> {
  const own = 'User:ANONYMOUS'
  const acls = Array.from({ length: ACLS - 1 }, (_, at) => ({
    principal: at % 10 === 0 ? own : `User:user-${at % 1000}`,
    operation: 'write',
    permission: at % 7 === 0 ? 'deny' : 'allow',
    topic: `${at}-`.padEnd(1 + ((at >> 1) % 24), 'x'),
    pattern: at % 2 === 0 ? 'prefixed' : 'literal',
  }))
  const granted = { principal: own, operation: 'all', topic: 'load-*' }
  const here = await ours('acl', { acls: [...acls, granted] })
  const there = await ours('open', {})
  compare('aclSmall', SMALL, here, there)
  compare('aclSingle', SINGLE, here, there)
}

try {
  if (isWanted('tls')) await addTls()
  if (isWanted('acl')) await addAcls()
  await bench({
    name: 'security',
    figures,
    ratios,
    warmUpRounds: Number(values['warm-up']),
    rounds: Number(values.rounds),
    gates: (readings) =>
      ['tlsBig', 'tlsSmall', 'aclSmall', 'aclSingle'].flatMap((name): Gate[] => {
        const [here, there] = [readings[name], readings[`${name}There`]]
        const atLeast = name.startsWith('tls') ? 2 : 0.95
        return here && there ? [{ name, value: here.median / there.median, atLeast }] : []
      }),
  })
} finally {
  for (const cleanup of cleanups.reverse()) await cleanup()
  rmSync(home, { recursive: true })
}
