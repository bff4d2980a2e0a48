// Failures that a runner gives to no running test, from events as the runners send them.
// test/compatibility/test-spans has the real runners.
import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import t, { type Test } from 'tap'
import { JestReporter } from './jest.ts'
import { NodeTestSpans } from './node-test-spans.ts'
import { OUTSIDE_TESTS, SPANS_VARIABLE } from './span-line.ts'
import { SpanWriter } from './span-writer.ts'
import { VitestReporter } from './vitest.ts'

type Hooks = Record<string, (...values: unknown[]) => unknown>

const ROOT = resolve('shop')
const FILE = join(ROOT, 'a.js')

/** The ends that a reporter writes for failures, each with the name of its begin. */
async function failuresOf(t: Test, run: (writer: SpanWriter) => unknown) {
  const path = join(t.testdir(), 'spans')
  process.env[SPANS_VARIABLE] = path
  try {
    await run(SpanWriter.open() as SpanWriter)
  } finally {
    delete process.env[SPANS_VARIABLE]
  }
  const lines = readFileSync(path, 'utf8')
    .trim()
    .split('\n')
    .filter(Boolean)
    .map((it) => JSON.parse(it))
  return lines
    .filter(({ result }) => result === 'failed')
    .map((end) => ({ ...end, name: lines.find(({ id }) => id === end.id).name }))
}

const HOOK = {
  name: FILE,
  file: FILE,
  nesting: 0,
  details: { passed: false, duration_ms: 1, error: { failureType: 'hookFailed' } },
}

for (const file of [FILE, undefined]) {
  t.test(
    `a top-level after fails its file ${file ? 'in its own' : 'in a shared'} process`,
    async (t) => {
      const failures = await failuresOf(t, (writer) => {
        const spans = new NodeTestSpans(writer, ROOT, file)
        spans.failed(HOOK)
        spans.exited(0)
      })
      t.match(failures, [{ name: 'a.js', suite: true }])
    },
  )
}

t.test('an exit code is a failure only in a process that has run tests', async (t) => {
  const failures = await failuresOf(t, (writer) => {
    new NodeTestSpans(writer, ROOT, undefined).exited(1)
    const spans = new NodeTestSpans(writer, ROOT, undefined)
    const test = { name: 'ships', nesting: 0, details: { passed: true, duration_ms: 0 } }
    spans.began(test)
    spans.ended(test)
    spans.exited(1)
  })
  t.match(failures, [{ name: OUTSIDE_TESTS }])
})

/** One test with this result at its end, which has failed by the end of its file. */
function runJest(result: object): () => Promise<void> {
  return async () => {
    const jest = new JestReporter({
      rootDir: ROOT,
      reporters: ['default', 'ours'],
    } as never) as Hooks
    const file = { path: FILE, context: { config: {} } }
    const test = { ancestorTitles: [], title: 'ships' }
    await jest['onTestStart']?.(file)
    await jest['onTestCaseStart']?.(file, { ...test, startedAt: 5 })
    await jest['onTestCaseResult']?.(file, { ...test, duration: 1, ...result })
    await jest['onTestResult']?.(file, { testResults: [{ ...test, status: 'failed' }] })
  }
}

t.test('a test of Jest 29 may have begun with its file', async (t) => {
  t.match(await failuresOf(t, runJest({ status: 'failed' })), [
    { name: 'a.js > ships', earliest: Number },
  ])
})

t.test('a test of Jest 30 has begun when Jest says so', async (t) => {
  const [failure, ...others] = await failuresOf(t, runJest({ status: 'failed', startedAt: 5 }))
  t.same([failure.name, failure.earliest, others], ['a.js > ships', undefined, []])
})

t.test('a test of Jest that fails after its end fails its file', async (t) => {
  t.match(await failuresOf(t, runJest({ status: 'passed', startedAt: 5 })), [{ name: 'a.js' }])
})

t.test('vitest has unhandled errors, and broken files without an end', async (t) => {
  const moduleOf = (name: string, errors: unknown[] = []) => ({
    id: name,
    moduleId: join(ROOT, name),
    project: { name: '' },
    errors: () => errors,
  })
  const failures = await failuresOf(t, async () => {
    const vitest = new VitestReporter() as Hooks
    const config = { root: ROOT, reporters: ['default', 'ours'] }
    await vitest['onInit']?.({ config, import: () => {} })
    for (const name of ['a.js', 'sound.js', 'broken.js'])
      vitest['onTestModuleQueued']?.(moduleOf(name))
    for (const name of ['a.js', 'sound.js']) vitest['onTestModuleEnd']?.(moduleOf(name))
    vitest['onTestModuleCollected']?.(moduleOf('broken.js', ['thrown']))
    vitest['onTestRunEnd']?.([], [{ VITEST_TEST_PATH: FILE }, { VITEST_TEST_PATH: FILE }, {}])
  })
  t.match(failures, [{ name: 'broken.js' }, { name: 'a.js' }, { name: OUTSIDE_TESTS }])
})
