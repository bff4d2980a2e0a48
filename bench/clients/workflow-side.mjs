// One side of workflows.bench.ts: workflow-side.mjs SIDE ADDRESS [PACKAGES_FOLDER]
// It runs the workflow and is its caller too. It answers its parent's orders, and ends with it.
import { randomUUID } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'

const STEPS = 5
const LAST_RUNS_MS_MAX = 30_000
const [side, address, installed = ''] = process.argv.slice(2)
const load = (name) => createRequire(join(installed, 'package.json'))(name)
const add = async (sum) => sum + 1

/** Each resolves with `run`, which starts a run and resolves with its result. */
const SIDES = {
  async ours(isSleeping) {
    const { Cluster } = await import('actorlog')
    const { System, workflow } = await import('actorlog/actors')
    const adding = workflow('adding', {
      async run(sum) {
        for (let step = 0; step < STEPS; step++) sum = await this.step('add', () => add(sum))
        return sum
      },
    })
    const onStep = new Map()
    const sleeping = workflow('sleeping', {
      async run(sum) {
        await this.step('add', () => {
          onStep.get(this.id)?.()
          return add(sum)
        })
        await this.sleep('month', '30d')
      },
    })
    const system = await System.start({ workers: 0, cluster: await Cluster.connect(address) })
    await system.run(isSleeping ? sleeping : adding)
    return {
      async run(id) {
        const run = system.workflow(adding, id)
        return (await Promise.all([run.start(0), run.result()]))[1]
      },
      async sleep(id) {
        const run = system.workflow(sleeping, id).with({ timeout: '5m' })
        // Asking for the status all along would be most of the work.
        await Promise.all([new Promise((resolve) => onStep.set(id, resolve)), run.start(0)])
        onStep.delete(id)
        while ((await run.status()).status !== 'waiting');
      },
    }
  },

  sleepers: () => SIDES.ours(true),

  async DBOS() {
    const { DBOS } = load('@dbos-inc/dbos-sdk')
    DBOS.setConfig({
      name: 'bench',
      systemDatabaseUrl: `postgresql://bench@${address}/bench`,
      applicationVersion: '1',
      enableOTLP: false,
      runAdminServer: false,
      logLevel: 'error',
    })
    const steps = async (sum) => {
      for (let step = 0; step < STEPS; step++)
        sum = await DBOS.runStep(() => add(sum), { name: 'add' })
      return sum
    }
    const adding = DBOS.registerWorkflow(steps, { name: 'adding' })
    await DBOS.launch()
    return {
      run: async (workflowID) => (await DBOS.startWorkflow(adding, { workflowID })(0)).getResult(),
    }
  },

  async Temporal() {
    const { Client, Connection } = load('@temporalio/client')
    const { DefaultLogger, NativeConnection, Runtime, Worker } = load('@temporalio/worker')
    // Its bundler looks for packages from the workflow's own folder.
    const workflowsPath = join(installed, 'workflows.js')
    writeFileSync(
      workflowsPath,
      `import { proxyActivities } from '@temporalio/workflow'
      const { add } = proxyActivities({ startToCloseTimeout: '5m' })
      export const adding = async (sum) => {
        for (let step = 0; step < ${STEPS}; step++) sum = await add(sum)
        return sum
      }`,
    )
    Runtime.install({ logger: new DefaultLogger('ERROR') })
    const taskQueue = 'bench'
    const connection = await NativeConnection.connect({ address })
    const worker = await Worker.create({
      connection,
      taskQueue,
      workflowsPath,
      activities: { add },
    })
    void worker.run()
    const client = new Client({ connection: await Connection.connect({ address }) })
    return {
      run: (workflowId) => client.workflow.execute('adding', { workflowId, taskQueue, args: [0] }),
    }
  },
}

process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'))
const { run, sleep } = await SIDES[side]()

// The runs that are open when the time is up are waited for, and count with their time. That wait has a limit, since
// Temporal's server can stall on a busy machine.
process.on('message', async ({ open, ms, sleepers }) => {
  const begun = performance.now()
  let [started, runs] = [0, 0]
  const loop = async () => {
    while (performance.now() - begun < ms && started !== sleepers) {
      started++
      if (sleepers !== undefined) await sleep(randomUUID())
      else if ((await run(randomUUID())) !== STEPS) throw new Error(`${side} has a wrong result`)
      runs++
    }
  }
  const loops = Promise.all(Array.from({ length: open }, loop))
  await (sleepers === undefined ? Promise.race([loops, setTimeout(ms + LAST_RUNS_MS_MAX)]) : loops)
  if (runs < started) console.error(`${side} has left ${started - runs} runs unfinished`)
  process.send({ runs, seconds: (performance.now() - begun) / 1000 })
})
process.send({})
