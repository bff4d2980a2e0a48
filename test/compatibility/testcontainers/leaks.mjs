// Starts 200 containers in a row, and watches the process of `exec` through its inspector. The port is that of this
// suite's own network namespace.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { check, kafka, send } from './common.mjs'

const [target] = await (await fetch('http://127.0.0.1:9229/json')).json()
const inspector = new WebSocket(target.webSocketDebuggerUrl)
await once(inspector, 'open')

async function call(method, params) {
  inspector.send(JSON.stringify({ id: 1, method, params }))
  return JSON.parse((await once(inspector, 'message'))[0].data).result
}

async function usageAfter(containers) {
  for (let count = 0; count < containers; count++) {
    const started = await kafka().start()
    assert.equal(await send(started), 0)
    assert.equal(
      (await started.exec('kafka-topics --bootstrap-server localhost:9092 --list')).output,
      'orders\n',
    )
    await started.stop()
  }
  await call('HeapProfiler.collectGarbage')
  const expression =
    '({ ...process.memoryUsage(), pid: process.pid, handles: process.getActiveResourcesInfo().length })'
  const { heapUsed, external, rss, pid, handles } = (
    await call('Runtime.evaluate', { expression, returnByValue: true })
  ).result.value
  const usage = {
    liveMb: (heapUsed + external) / 1e6,
    residentMb: rss / 1e6,
    handles,
    descriptors: readdirSync(`/proc/${pid}/fd`).length,
  }
  console.log(JSON.stringify(usage))
  return usage
}

// The first containers load and optimize the code.
const before = await usageAfter(50)
const after = await usageAfter(200)
inspector.close()
for (const [name, most] of Object.entries({
  liveMb: 5,
  residentMb: 40,
  handles: 10,
  descriptors: 10,
}))
  await check(`200 containers add less than ${most} to ${name}`, () =>
    assert.ok(after[name] - before[name] < most),
  )
await check('they leave no files', () =>
  assert.deepEqual(readdirSync(dirname(new URL(process.env.DOCKER_HOST).pathname)), [
    'docker.sock',
  ]),
)
