// The quick steps and the shards of the battery.
import t from 'tap'
import { setUpRun } from '../setup/run-setup.ts'
import { BATTERY_STEPS, STEPS } from './battery.ts'
import { batteryPart } from './parts.ts'

const shards = (count: number) =>
  Array.from({ length: count }, (_, at) => ({ index: at + 1, count }))

t.test('the shards together have each step once', async (t) => {
  for (const battery of ['whole', 'quick'] as const) {
    const all = batteryPart({ battery })?.steps ?? BATTERY_STEPS
    for (let count = 1; count <= all.length; count++) {
      const parts = shards(count).map((shard) => batteryPart({ battery, shard }, true)?.steps ?? [])
      t.same(parts.flat().sort(), [...all, 'file-faults'].sort(), `${count} of ${battery}`)
    }
  }
})

t.test('each of five shards has a step that applies to every application', async (t) => {
  const general = STEPS.filter(({ name, needs }) => needs.length === 0 && name !== 'more-crashes')
  for (const shard of shards(5))
    t.ok(general.some(({ name }) => batteryPart({ shard })?.steps.includes(name)))
})

t.test('one shard runs the faults of a file', async (t) => {
  const scenario = { battery: true, faults: [{ at: 0, kind: 'crash-client' }] }
  const request = { scenario, hasFile: true, compile: {}, restart: false }
  t.equal(setUpRun(request).policy.part, undefined)
  t.equal(
    shards(3).filter((shard) => setUpRun({ ...request, shard }).policy.hasFileFaults).length,
    1,
  )
})
