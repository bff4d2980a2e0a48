// test/compatibility/test-spans runs the reporter in vitest itself.
import t from 'tap'
import { VitestReporter } from './vitest.ts'

t.test('vitest 2 is told which release the reporter needs', async (t) => {
  const reporter = new VitestReporter() as { onInit(vitest: object): Promise<void> }
  for (const reporters of [['ours'], ['default', 'ours']])
    await t.rejects(reporter.onInit({ config: { root: '.', reporters } }), /needs vitest 3/)
})
