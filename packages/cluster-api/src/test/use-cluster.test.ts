// The reports that node:test prints for a suite with `useCluster`.
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import t from 'tap'

const suite = fileURLToPath(new URL('./fixtures/suite-main.ts', import.meta.url))
const { stdout, stderr } = spawnSync(process.execPath, ['--test-reporter=tap', suite], {
  encoding: 'utf8',
  timeout: 120_000,
})
const report = (name: string) =>
  stdout.split('# Subtest: ').find((it) => it.startsWith(`${name}\n`)) ?? ''

t.test('resets and facts go on after t.skip()', async (t) => {
  t.match(report('is reset'), /^ *ok \d/m)
  t.match(report('after a skip'), /topic "own" reached no consumer/)
})

t.test('no test gets the facts of the test before it', async (t) => {
  t.match(report('first throw'), /topic "first" reached no consumer/)
  for (const name of ['hook fails', 'second throw']) {
    t.match(report(name), /^ *not ok \d/m)
    t.notMatch(report(name), /brokers saw/)
  }
})

t.test('a failing test gets the lasting facts of the set-up', async (t) => {
  t.match(report('after the set-up'), /during the set-up.*\n.* began at the end of topic "seeded"/)
  t.notMatch(report('after the set-up'), /"for-later" reached no consumer/)
})

t.test('a failing test gets the history of its set-up, and so does a failing hook', async (t) => {
  t.match(report('after the set-up'), /history of the set-up.*wrote for-later-\d+ offset 0/s)
  t.match(report('after the inner set-up'), /history of the set-up.*wrote of-inner-\d+ offset 0/s)
  t.notMatch(report('after the inner set-up'), /created topic "of-passed"/)
  t.match(stderr, /"ordres" reached no consumer.*history of the set-up.*wrote ordres-\d+ offset 0/s)
})

t.test('kafkaVersion reaches the cluster', async (t) => {
  t.match(report('has small segments'), /^ *ok \d/m)
})
