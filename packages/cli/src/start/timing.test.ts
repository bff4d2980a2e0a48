// Where the timing of a cluster comes from.
import { join } from 'node:path'
import { brokerOptions } from '@actorlog/cluster-api'
import t from 'tap'
import type { Io } from '../io.ts'
import { startOptions } from './start-flags.ts'

t.test('the flag wins over the variable, and the variable over the file', async (t) => {
  const dir = t.testdir({ 'fast.yaml': 'timing: fast\n', 'wrong.yaml': 'timing: quick\n' })
  const timingOf = async (timing?: string, variable?: string, file?: string) => {
    const io = { env: { ACTORLOG_HOME: dir, ACTORLOG_TIMING: variable } } as unknown as Io
    const config = file === undefined ? false : join(dir, file)
    return (await startOptions(io, { memory: true, timing, config })).timing
  }
  t.equal(await timingOf(), undefined)
  t.equal(await timingOf(undefined, undefined, 'fast.yaml'), 'fast')
  t.equal(await timingOf(undefined, '', 'fast.yaml'), 'fast')
  t.equal(await timingOf(undefined, 'kafka', 'fast.yaml'), 'kafka')
  t.equal(await timingOf('default', 'kafka', 'fast.yaml'), 'default')
  await t.rejects(timingOf('slow'), {
    code: 'USAGE',
    message: "--timing must be fast, kafka or default, not 'slow'",
  })
  await t.rejects(timingOf(undefined, '1'), {
    message: "ACTORLOG_TIMING must be fast, kafka or default, not '1'",
  })
  await t.rejects(timingOf(undefined, undefined, 'wrong.yaml'), {
    message: /wrong\.yaml: timing .*fast/,
  })
})

t.test('Cluster.start takes the option, or else the variable', async (t) => {
  const before = process.env['ACTORLOG_TIMING']
  t.teardown(() => {
    if (before === undefined) delete process.env['ACTORLOG_TIMING']
    else process.env['ACTORLOG_TIMING'] = before
  })
  process.env['ACTORLOG_TIMING'] = 'kafka'
  t.equal(brokerOptions({}).timing, 'kafka')
  t.strictSame(brokerOptions({}).properties, {}, "the coordinators have Kafka's 50 partitions")
  t.equal(brokerOptions({ timing: 'fast' }).timing, 'fast')
  t.throws(() => brokerOptions({ timing: true as never }), {
    code: 'INVALID_ARGUMENT',
    message: "timing must be fast, kafka or default, not 'true'",
  })
})
