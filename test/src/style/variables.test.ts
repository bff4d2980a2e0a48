// `npm test` and `.ci/run` keep the cluster of a contributor's shell from the tests.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import t from 'tap'
import { ROOT } from './repository.ts'

const { dropProductVariables } = await import(pathToFileURL(join(ROOT, '.ci/variables.mjs')).href)

t.test('the variables that choose a cluster are dropped, and others stay', async (t) => {
  const dropped = [
    ...['ACTORLOG_NAME', 'ACTORLOG_HOME', 'ACTORLOG_URL', 'ACTORLOG_COMMAND_CONFIG'],
    ...['KAFKA_BROKERS', 'KAFKA_BOOTSTRAP_SERVERS', 'KAFKA_SECURITY_PROTOCOL'],
    ...['RPK_BROKERS', 'SCHEMA_REGISTRY_URL'],
  ]
  const kept = ['PATH', 'HOME', 'TEST_SEED', 'MY_KAFKA_BROKERS', 'ACTORLOG_THREADS_PER_BROKER']
  const env = Object.fromEntries([...dropped, ...kept].map((name) => [name, 'a']))
  dropProductVariables(env)
  t.same(Object.keys(env), kept)
})
