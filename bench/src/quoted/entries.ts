// The runs that the README and the performance page quote. Each can be measured and stored alone.
import { readFileSync } from 'node:fs'
import { KAFKA_RELEASE } from '../apache-kafka.ts'
import { STEPS } from '../test-steps/steps.ts'
import type { Need } from './needs.ts'

/** A run whose result is stored. */
export interface Entry {
  /** The benchmark and its options. */
  readonly command: string
  readonly needs: readonly Need[]
  /** The other sides with their versions, unless the benchmark's result lists them as `packages`. */
  readonly against?: readonly string[]
}

const JAVA: readonly Need[] = ['a JDK', 'Maven']
const NAMESPACE: Need = 'a network namespace from unshare and ip'
const APACHE_KAFKA = `Apache Kafka ${KAFKA_RELEASE}`
const ENTITIES = 'entities-http --seconds 1.5 --rounds 3'

/** By the name of the result's file. */
export const ENTRIES: Readonly<Record<string, Entry>> = {
  start: { command: 'start', needs: [] },
  failover: { command: 'failover', needs: ['kcat'] },
  'test-steps': {
    command: `test-steps --sides fast,apache-kafka --steps ${STEPS.map(({ name }) => name).join()}`,
    needs: [...JAVA, 'Go', 'Python with venv'],
    against: [APACHE_KAFKA],
  },
  clients: { command: 'clients', needs: ["cc with librdkafka's headers"] },
  schemas: { command: 'features --only schemas', needs: [] },
  features: { command: 'features --only pipes,states,actors', needs: ['kcat'] },
  // Of the seven loads, these are our worst and our best beside Kafka Streams, and the slowest on both sides.
  'windowed-count': {
    command: 'windowed-count --loads lookup,by-key,join --records 400000',
    needs: JAVA,
    against: [`Kafka Streams ${KAFKA_RELEASE}`],
  },
  'entities-http': { command: ENTITIES, needs: [NAMESPACE] },
  'entities-slow-syncs': { command: `${ENTITIES} --sync-ms 5`, needs: [NAMESPACE, 'strace'] },
  workflows: {
    command: 'workflows --peers DBOS --seconds 2 --sleeping 0',
    needs: ['PostgreSQL with pg_config'],
  },
  'actor-api': {
    command: 'actor-api pool',
    needs: [],
    against: [dependency('piscina'), dependency('comlink')],
  },
  'new-pool': {
    command: 'actor-api new',
    needs: [],
    against: [dependency('piscina'), dependency('comlink')],
  },
  savina: { command: 'savina', needs: ['Erlang'] },
  'many-actors': { command: 'many-actors', needs: [] },
  'pool-memory': { command: 'pool-memory', needs: [], against: [dependency('piscina')] },
  // Apache Kafka is faster with a connection for each request than in the load `big`.
  load: {
    command: 'load --only connectionsBig,consume,java --rounds 3',
    needs: JAVA,
    against: [APACHE_KAFKA],
  },
}

function dependency(name: string): string {
  const manifest = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'))
  return `${name}@${manifest.dependencies[name]}`
}
