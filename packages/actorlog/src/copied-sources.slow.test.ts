// A module that is loaded behind `actorlog/actors` may copy Node's functions before any workflow is defined.
import { execFileSync } from 'node:child_process'
import t from 'tap'

const PROGRAM = `
  const { workflow } = require(process.argv[1] + 'actors.ts')
  const { randomUUID } = require('node:crypto')
  const { hrtime } = process
  const { withSystem } = require(process.argv[1] + 'test.ts')
  const seen = new Set()
  const order = workflow('order', { partitions: 1, async run() {
    const id = randomUUID() + hrtime()
    for (const name of ['charge', 'ship']) await this.step(name, () => void seen.add(id))
    return seen.size
  } })
  withSystem({ run: [order], crashBetweenSteps: true }, async ({ system }) => {
    await system.workflow(order, 'a').start()
    console.log(await system.workflow(order, 'a').result())
  })()`

t.test('such a copy gives the same value in each replay', async (t) => {
  const args = ['-e', PROGRAM, `${import.meta.dirname}/`]
  t.equal(execFileSync(process.execPath, args, { encoding: 'utf8' }), '1\n')
})
