// `exec --docker`: what it replaces, what it passes on, and what it reports. A pull that reaches the engine fails.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import {
  attempt,
  check,
  inside,
  logged,
  read,
  runKafka,
  STARTED,
  scenario,
  send,
  sh,
  WAIT_MS,
} from '../commands.mjs'
import { DIRECT, underExec } from '../under-exec.mjs'

const IMAGE = 'confluentinc/cp-kafka:7.6.0'
const tags = () =>
  sh(`${DIRECT} images --format '{{.Repository}}:{{.Tag}} {{.ID}}'`)
    .split('\n')
    .filter((tag) => !tag.startsWith('<none>'))

async function passesThrough() {
  await check('stdin, its end, both outputs and the status pass through', () => {
    const { status, stdout, stderr } = attempt(
      `seq 300000 | docker run --rm -i node:26-slim sh -c 'tac; echo late >&2; exit 7'`,
    )
    assert.deepEqual([status, stderr], [7, 'late\n'])
    assert(stdout.trim() === sh('seq 300000 | tac'), 'the output differs')
  })
  await scenario('logs -f and attach stream while the container runs', async () => {
    sh(`docker run -di --name echo node:26-slim sh -c 'echo first; read word; echo "$word"'`)
    const follower = spawn('docker', ['logs', '-f', 'echo'])
    const signal = AbortSignal.timeout(WAIT_MS)
    assert.equal(String(await once(follower.stdout, 'data', { signal })), 'first\n')
    const rest = follower.stdout.toArray({ signal })
    sh('echo second | docker attach echo')
    assert.equal((await rest).join(''), 'second\n')
  })
  await check('a build passes through', () => {
    sh(
      `mkdir app; head -c 3000000 /dev/urandom >app/data; printf 'FROM node:26-slim\nCOPY data /' >app/Dockerfile`,
    )
    const id = sh('docker build -q app')
    assert.equal(sh(`docker run --rm ${id} sha256sum data`), sh('cd app; sha256sum data'))
  })
  await check("the engine's errors pass through", () => {
    const { status, stderr } = attempt('docker start absent')
    assert.deepEqual([status, stderr], [1, attempt(`${DIRECT} start absent`).stderr])
  })
}

const before = tags()
let socket
const result = await underExec(
  '--docker --timing fast',
  async (given) => {
    socket = given.DOCKER_HOST.replace('unix://', '')
    await check('only the user can reach the socket', () => {
      assert([socket, dirname(socket)].some((path) => (statSync(path).mode & 0o077) === 0))
    })
    await check('no Kafka variable is set, and no port is opened', () => {
      assert.deepEqual(
        Object.keys(given).filter((name) => name.includes('KAFKA') && !(name in process.env)),
        [],
      )
      assert.equal(sh('ss -Hltn'), '')
    })
    await passesThrough()
    await scenario('a Kafka image that the engine lacks becomes ours', async () => {
      sh(`docker pull ${IMAGE}; docker image inspect ${IMAGE}`)
      runKafka(IMAGE)
      await logged('kafka', STARTED)
      assert.equal(inside('kafka', 'actorlog --version'), sh('actorlog --version'))
      send('paid')
      assert.equal(read(), 'paid')
      send('lost', 'unread')
    })
  },
  3,
)

await check("exec ends with the command's status, and removes its socket", () => {
  assert.deepEqual([result.status, existsSync(socket)], [3, false])
})
await check('the counts and facts cover the removed container', () => {
  assert(result.stderr.includes(`actorlog  stood in for ${IMAGE} (1 container)`), result.stderr)
  for (const pattern of [/\b2 topics/, /\b2 records/, /\bunread\b/])
    assert.match(result.stderr, pattern)
})
await check("the user's tags are unchanged", () => {
  assert.deepEqual(
    tags()
      .filter((tag) => before.includes(tag) || !tag.startsWith('actorlog'))
      .sort(),
    before.sort(),
  )
})
await check('with no engine, the error names --testcontainers', () => {
  const { status, stdout, stderr } = attempt(
    'DOCKER_HOST=unix://$PWD/none actorlog exec --docker -- echo ran',
  )
  assert.deepEqual([status > 0, stdout], [true, ''])
  assert.match(stderr, /--testcontainers/)
})
