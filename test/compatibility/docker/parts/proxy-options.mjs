// `exec --docker` with Compose, with its options, and with containers that end in every way.
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import {
  attempt,
  check,
  inside,
  logged,
  NODE,
  read,
  runKafka,
  STARTED,
  scenario,
  send,
  sh,
} from '../commands.mjs'
import { stoppedLine, underExec } from '../under-exec.mjs'

const TO = '--bootstrap-server kafka:19092'

await scenario('Compose: a health check, a set-up container, a second up, and down', async () => {
  const image = 'confluentinc/cp-kafka:7.6.0'
  const healthcheck = { test: 'nc -z localhost 9092', interval: '2s', start_period: '4m' }
  const services = {
    kafka: { image, environment: NODE, ports: ['9092:9092'], healthcheck },
    seed: {
      image,
      depends_on: { kafka: { condition: 'service_healthy' } },
      entrypoint: ['/bin/sh', '-c'],
      command: [
        `kafka-topics ${TO} --create --topic orders && echo seed | kafka-console-producer ${TO} --topic orders`,
      ],
    },
  }
  writeFileSync('compose.yaml', JSON.stringify({ name: 'shop', services }))
  const result = await underExec('--docker --json', () => {
    sh('docker compose up -d')
    assert.equal(sh('docker wait shop-seed-1'), '0')
    const id = sh('docker compose ps -q kafka')
    assert.equal(sh('docker compose up -d kafka; docker compose ps -q kafka'), id)
    assert.equal(read(), 'seed')
    sh('docker compose down -v')
  })
  const { images, records, containerFailures } = stoppedLine(result)
  assert.deepEqual([images.map((it) => it.image), records, containerFailures], [[image], 1, []])
})

await scenario(
  'the counts and history cover stopped, restarted, killed and running containers',
  async () => {
    const start = async (words, topic) => {
      runKafka(words)
      await logged('kafka', STARTED)
      send('paid', topic)
    }
    const oldestFetch = () =>
      /\bFetch\(1\): (\d+)/.exec(inside('kafka', `kafka-broker-api-versions ${TO}`))[1]
    const result = await underExec(
      '--docker --json --history --trace-records',
      async () => {
        await start('--rm apache/kafka:3.9.0', 'stopped')
        await check('the tag 3.9.0 serves old clients', () => assert.equal(oldestFetch(), '0'))
        // The engine removes it a moment after the stop, and the next one needs the name.
        sh('docker rename kafka first; docker stop -t 120 first')
        await start('apache/kafka:4.0.0', 'restarted')
        await check('the tag 4.0.0 does not', () => assert.equal(oldestFetch(), '4'))
        sh('docker restart -t 120 kafka')
        await logged('kafka', new RegExp(`${STARTED.source}.*${STARTED.source}`, 's'))
        send('paid', 'killed')
        sh('docker kill kafka; docker rm kafka')
        await start('apache/kafka:4.0.0', 'running')
      },
      1,
    )
    const { images, records, history, facts, trace } = stoppedLine(result)
    assert.equal(readFileSync(trace, 'utf8').match(/"value":"paid"/g)?.length, 4)
    const written = history.events
      .filter(({ kind }) => kind === 'written')
      .map(({ topic }) => topic)
    assert.deepEqual([written, records], [['stopped', 'restarted', 'killed', 'running'], 4])
    assert.deepEqual(images, [
      { image: 'apache/kafka:3.9.0', containers: 1 },
      { image: 'apache/kafka:4.0.0', containers: 2 },
    ])
    assert(
      facts.some(({ kind, container }) => kind === 'unread-records' && container === 'kafka'),
      JSON.stringify(facts),
    )
  },
)

for (const [timing, delay] of Object.entries({ kafka: '3000', fast: '5' }))
  await scenario(`--timing ${timing} applies`, () =>
    underExec(`--docker --timing ${timing}`, async () => {
      runKafka('apache/kafka:4.0.0')
      await logged('kafka', STARTED)
      const describe = `kafka-configs ${TO} --describe --all --entity-type brokers --entity-name 1`
      assert.equal(
        /group\.initial\.rebalance\.delay\.ms=(\d+)/.exec(inside('kafka', describe))[1],
        delay,
      )
    }),
  )

await scenario("a new volume for Kafka's data stays empty, with a warning", async () => {
  const { stderr } = await underExec('--docker', async () => {
    runKafka('-v data:/var/lib/kafka/data confluentinc/cp-kafka:7.6.0')
    await logged('kafka', STARTED)
    send('paid')
    assert.equal(inside('kafka', 'ls -A /var/lib/kafka/data'), '')
  })
  assert.match(stderr, /^warning: .*\/var\/lib\/kafka\/data/m)
})

await check('it finds the engine at the default socket, and by the current context', () => {
  const ask = `actorlog exec --docker -- docker info --format '{{.ID}}'`
  const id = sh(`docker info --format '{{.ID}}'`)
  const own = 'unset DOCKER_HOST; export DOCKER_CONFIG=$PWD/client'
  assert.equal(sh(`${own}; ${ask}`), id)
  sh(
    `${own}; docker context create moved --docker host=unix:///run/moved.sock; docker context use moved`,
  )
  sh('mv /run/docker.sock /run/moved.sock')
  const { stdout, stderr } = attempt(`${own}; ${ask}`)
  sh('mv /run/moved.sock /run/docker.sock')
  assert.equal(stdout.trim(), id, stderr)
})

await check('a refusal of --testcontainers names --docker', () => {
  assert.match(
    attempt('actorlog exec --testcontainers -- docker create postgres:15').stderr,
    /--docker\b/,
  )
})

await scenario('the first use builds the image, and the second does not', () => {
  const images = () => sh('docker images --all --quiet | sort -u')
  const use = () => sh('actorlog exec --docker -- docker create apache/kafka:4.0.0 2>&1')
  sh(
    `docker images --format '{{.Repository}}:{{.Tag}}' | grep ^actorlog | grep -vx actorlog:latest | xargs docker rmi --no-prune`,
  )
  assert.match(use(), /build/i)
  const built = images()
  assert.doesNotMatch(use(), /build/i)
  assert.equal(images(), built)
})

await scenario('a fixture gets the history since its mark', () =>
  underExec('--docker --fixture', async ({ ACTORLOG_URL: url, ACTORLOG_TOKEN: token }) => {
    const call = (method, path) =>
      sh(`curl -fsS -X ${method} -H 'Authorization: Bearer ${token}' '${url}/v1/${path}'`)
    runKafka('apache/kafka:4.3.1')
    await logged('kafka', STARTED)
    send('before')
    call('POST', 'mark')
    send('during')
    const text = call('GET', 'facts?format=text&history=all')
    // Writes in quick succession are one event.
    assert.match(text, /wrote \S+ offset(s 0 to)? 1\b/)
    assert.doesNotMatch(text, /auto-created topic/)
  }),
)
