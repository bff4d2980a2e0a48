// The start of a Kafka container as Node's Testcontainers sees it under `exec --testcontainers`, beside the start of
// one node of Apache Kafka, and the memory of a further container. Each round is a new `exec` of the installed package.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ApacheKafka } from './apache-kafka.ts'
import { bench, type Figure, summarize } from './bench.ts'
import { InstalledPackage } from './installed-package.ts'
import { atExit } from './processes.ts'
import { skip } from './skipped.ts'

/** Runs a command in namespaces in which Testcontainers can find no other engine. */
const ALONE = fileURLToPath(
  new URL('../../test/compatibility/testcontainers/alone', import.meta.url),
)
/** These are installed only in the benchmark's own project. */
const MODULE = '@testcontainers/kafka'
const CLIENT = 'kafkajs'
const FURTHER = 20
const TARGETS = { first: 500, later: 100, laterSlowest: 100, memory: 20 }

const root = mkdtempSync(join(tmpdir(), 'actorlog-testcontainers-'))
atExit(() => rmSync(root, { recursive: true }))
const installed = new InstalledPackage(join(root, 'project'), [`${MODULE}@11.14.0`])
// All containers stay, and each takes a record before the memory of `exec` is read.
const program = installed.write(
  'containers',
  `import { readFileSync } from 'node:fs'
  const { KafkaContainer } = await import(${JSON.stringify(MODULE)})
  const { Kafka } = await import(${JSON.stringify(CLIENT)})
  const taken = { ms: [], mb: [] }
  for (let count = 0; count <= ${FURTHER}; count++) {
    const begun = performance.now()
    const container = await new KafkaContainer('confluentinc/cp-kafka:7.6.0').withKraft().start()
    taken.ms.push(performance.now() - begun)
    const producer = new Kafka({ brokers: ['localhost:' + container.getMappedPort(9093)], logLevel: 0 }).producer()
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'paid' }] })
    await producer.disconnect()
    taken.mb.push(/VmRSS:\\s+(\\d+)/.exec(readFileSync('/proc/' + process.ppid + '/status', 'utf8'))[1] * 1024e-6)
  }
  console.log(JSON.stringify(taken))`,
)

let taken: { readonly ms: number[]; readonly mb: number[] }
const figures: Record<string, Figure> = {
  first: {
    unit: 'ms',
    round() {
      const words = [
        installed.commandLine,
        'exec',
        '--testcontainers',
        '-q',
        process.execPath,
        program,
      ]
      const env = { ...process.env, ACTORLOG_HOME: join(root, 'home') }
      taken = JSON.parse(execFileSync(ALONE, words, { env, cwd: root, encoding: 'utf8' }))
      return Number(taken.ms[0])
    },
  },
  later: { unit: 'ms', round: () => summarize('ms', taken.ms.slice(1)).median },
  laterSlowest: { unit: 'ms', round: () => Math.max(...taken.ms.slice(1)) },
  memory: { unit: 'MB', round: () => (Number(taken.mb[FURTHER]) - Number(taken.mb[0])) / FURTHER },
}

const missing = ApacheKafka.missing()
if (missing !== undefined) skip('Apache Kafka', missing)
else
  figures['apacheKafka'] = {
    unit: 'ms',
    async round() {
      await using kafka = await ApacheKafka.start({ nodes: 1 })
      return kafka.startMs
    },
  }

await bench({
  name: 'testcontainers',
  figures,
  warmUpRounds: 1,
  rounds: 5,
  ratios: { first: ['apacheKafka', 'first'], later: ['apacheKafka', 'later'] },
  gates: (readings) =>
    Object.entries(TARGETS).map(([name, most]) => ({
      name: `${name} within ${most} ${readings[name]?.unit}`,
      value: most / Number(readings[name]?.median),
      atLeast: 1,
    })),
})
