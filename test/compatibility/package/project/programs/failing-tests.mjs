// In each runner, the report of a failed test has the facts of that test, and of no other.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

const FAILING = ['shared-fails', 'reset-fails', 'own-fails', 'alone-fails']

function run(...words) {
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' })
  assert.equal(status, 1, stderr)
  return stdout
}

/** Jest and vitest have the same JSON. */
function failuresOf(json) {
  const [{ assertionResults }] = JSON.parse(json).testResults
  const failed = assertionResults.filter(({ status }) => status === 'failed')
  return failed.map(({ title, failureMessages }) => [title, failureMessages.join('\n')])
}

function expectOwnFacts(failures, names) {
  const topics = (text) =>
    [...text.matchAll(/topic "(.*?)" reached no consumer/g)].map((it) => it[1])
  assert.deepEqual(
    failures.map(([name, text]) => [name, topics(text)]),
    names.map((name) => [name, name === 'overlaps' ? [] : [name]]),
  )
}

const jest = ['node_modules/jest/bin/jest.js', '--json']
for (const file of ['failing/jest.test.js', 'failing/jest-mocks.test.js'])
  expectOwnFacts(failuresOf(run(...jest, file)), FAILING)
const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--reporter=json', 'failing/vitest']
run(...vitest, '--outputFile=vitest.json')
expectOwnFacts(failuresOf(readFileSync('vitest.json', 'utf8')), FAILING)
const ofNode = JSON.parse(run('--test-reporter=./failing/node-reporter.mjs', 'failing/node.mjs'))
expectOwnFacts(ofNode, [...FAILING, 'subtest-fails', 'overlaps'])
assert.match(ofNode.at(-1)[1], /other tests used its cluster meanwhile/)

for (const runner of [[jest[0]], [vitest[0], 'run', '--globals']]) {
  const { stderr } = spawnSync(process.execPath, [...runner, 'failing/set-up'], {
    encoding: 'utf8',
  })
  assert.match(stderr, /wrote before-failed-test-\d+ offset 0/)
  assert.match(stderr, /wrote in-failed-hook-\d+ offset 0/)
}
