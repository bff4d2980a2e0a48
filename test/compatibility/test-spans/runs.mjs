// The commands that the judge runs. In each plain project, the files a, b and c have three tests, and b2 fails.
import { resolve } from 'node:path'

const plain = (ending) => ['a', 'b', 'c'].map((name) => `js/${name}.${ending}`)
const vitest = (folder = '.') =>
  `node ${resolve(folder)}/node_modules/vitest/vitest.mjs run --root ${resolve(folder)}/js`
const jest = (folder = '.') =>
  `node ${resolve(folder)}/node_modules/jest/bin/jest.js --no-cache --rootDir ${resolve(folder)}/js -c '{"transform":{},"testRegex":"jest.cjs$"}'`
const NODE_TEST = 'node --import=actorlog/node-test --test'
const PYTEST = 'bin/python -m pytest -p no:cacheprovider'
const PLAIN_PYTHON = 'python/test_a.py python/test_b.py python/test_c.py'
const JUNIT =
  'java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC org.junit.platform.console.ConsoleLauncher execute'
const JUNIT_PARALLEL = [
  'enabled=true',
  'mode.classes.default=concurrent',
  'config.strategy=fixed',
  'config.fixed.parallelism=4',
]
  .map((it) => `--config=junit.jupiter.execution.parallel.${it}`)
  .join(' ')
const GO = 'go test -C go -vet=off -count=1'

/** `output` is a piece of the runner's usual output. */
function serialAndParallel(title, command, [serial, parallel], output) {
  return [
    { title: `${title} serial`, command: `${command} ${serial}`, output },
    { title: `${title} parallel`, command: `${command} ${parallel}`, output, isParallel: true },
  ]
}

const ofVitest = (title, folder) =>
  serialAndParallel(
    title,
    `${vitest(folder)} plain/ --reporter=actorlog/vitest`,
    ['--no-file-parallelism', '--maxWorkers=3'],
    /1 failed \| 8 passed/,
  )
const ofJest = (title, folder, fields) =>
  serialAndParallel(
    title,
    `${jest(folder)} '/[abc].jest' --reporters=actorlog/jest`,
    ['-i', '-w 3'],
    /FAIL.*b.jest[\s\S]*1 failed, 8 passed/,
  ).map((run) => ({ ...run, ...fields }))
const ofNode = (title) =>
  serialAndParallel(
    title,
    NODE_TEST,
    [1, 3].map((count) => `--test-concurrency=${count} ${plain('node.cjs').join(' ')}`),
    /pass 8/,
  )

/** `failed` has for each failed test a pattern of its name, and the step that its span must hold. */
const hard = (title, command, failed) => ({ title: `${title} hard`, command, failed })
const HARD_NODE = [
  [/twice$/, 'second'],
  [/set-up$/, 'hook'],
  [/parent > child$/, 'child'],
  [/broken.node/, 'load'],
  [/killed$/, 'killed'],
]
const hardOfVitest = (title, folder) =>
  hard(title, `${vitest(folder)} --no-file-parallelism hard broken --reporter=actorlog/vitest`, [
    [/twice$/, 'second'],
    [/set-up$/, 'hook'],
    [/broken.test/, 'load'],
  ])
const hardOfJest = (title, folder) =>
  hard(title, `${jest(folder)} -i hard broken --reporters=actorlog/jest`, [
    [/twice$/, 'second'],
    [/hard.jest.cjs$/, 'hook'],
    [/broken.jest/, undefined],
  ])

const FAILING_FILES = ['before', 'after', 'suites', 'each', 'concurrent', 'late']
const OF_TESTS = [
  [/each-before > ships$/, 'each-before'],
  [/each-after > ships$/, 'each-after'],
  [/quick$/, 'quick'],
]
const OF_SUITES = [
  [/> suite-before$/, 'suite-before'],
  [/> suite-after$/, 'suite-after'],
]

/** Failing hooks, concurrent tests and a late error: the files of js/hooks. */
function hooksOfNode() {
  const run = (title, flags, files, failed) => ({
    title: `node:test hooks${title}`,
    command: `${NODE_TEST} ${flags} ${files.map((it) => `js/hooks/${it}.node.cjs`).join(' ')}`,
    failed,
  })
  const apart = run('', '', FAILING_FILES, [
    [/never$/],
    [/after.node.cjs$/, 'file-after'],
    [/late.node.cjs$/, 'late'],
    ...OF_SUITES,
    ...OF_TESTS,
  ])
  const flag = '--test-isolation=none'
  // Here a top-level hook is a hook of all files, and Node names the file that has called it.
  return [
    apart,
    run(
      ' in one process',
      flag,
      ['after', 'suites', 'each', 'concurrent'],
      [[/cases.cjs$/, 'file-after'], ...OF_SUITES, ...OF_TESTS],
    ),
    run(' in one process, before', flag, ['before'], [[/never$/]]),
    run(' in one process, late', flag, ['late'], [[/^an error outside the tests$/, 'late']]),
    run(' in one process, one test', flag, ['only'], [[/alone$/, 'alone']]),
  ]
}

/** `flags` are those for a process for each file, and for one process. */
function hooksOf(title, command, flags, failed) {
  const files = FAILING_FILES.map((it) => `hooks/${it}.`).join(' ')
  return ['', ' in one process'].map((ending, at) => ({
    title: `${title} hooks${ending}`,
    command: `${command} ${files} ${flags[at]}`,
    failed,
  }))
}
const hooksOfJest = (title, folder) =>
  hooksOf(
    title,
    `${jest(folder)} --reporters=actorlog/jest --testTimeout=600000`,
    ['-w 2', '-i'],
    [
      [/before.jest.cjs > never$/],
      [/after.jest.cjs$/, 'file-after'],
      [/late.jest.cjs( > next)?$/, 'late'],
      [/suite-before > ships$/],
      [/suites.jest.cjs$/, 'suite-after'],
      ...OF_TESTS,
    ],
  )
const hooksOfVitest = (title, folder) =>
  hooksOf(
    title,
    `${vitest(folder)} --reporter=actorlog/vitest --globals --testTimeout=0 --hookTimeout=0`,
    ['--maxWorkers=2', '--no-isolate --no-file-parallelism'],
    [
      [/before.test.mjs$/, 'file-before'],
      [/after.test.mjs$/, 'file-after'],
      [/late.test.mjs$/, 'late'],
      ...OF_SUITES,
      ...OF_TESTS,
    ],
  )

/** `isNarrow`: the span must be that of the test's file. */
const xml = (title, command, options) => ({
  title: `JUnit XML of ${title}`,
  command: `env -u ACTORLOG_SPANS ${command}`,
  flags: '--junit junit.xml',
  isXml: true,
  ...options,
})
const JEST_JUNIT = `${jest()} '/[abc].jest' --reporters=jest-junit`

export const CI_RUNS = [
  ...ofVitest('vitest'),
  ...ofJest('Jest'),
  ...ofNode('node:test'),
  ...serialAndParallel(
    'pytest',
    `${PYTEST} ${PLAIN_PYTHON}`,
    ['', '-n 3 --dist loadfile'],
    /1 failed, 8 passed/,
  ),
  ...serialAndParallel('JUnit', `${JUNIT} -c A -c B -c C`, ['', JUNIT_PARALLEL], / 8 tests succ/),
  ...serialAndParallel('go', `${GO} -json ./a ./b ./c`, ['-p 1', '-p 3'], /--- FAIL: Test_b2/),
  xml('jest-junit', `JEST_JUNIT_OUTPUT_DIR=. ${JEST_JUNIT} -i`, { isNarrow: true }),
]

export const FULL_RUNS = [
  ...CI_RUNS,
  {
    title: 'pytest with its XML too',
    command: `${PYTEST} ${PLAIN_PYTHON} --junitxml=junit.xml`,
    flags: '--junit junit.xml',
  },
  {
    title: 'JUnit with its XML too',
    command: `${JUNIT} -c B --reports-dir reports`,
    flags: '--junit reports',
    failed: [[/^B > shop\(String\)\[2\]$/, 'b2']],
  },
  ...ofVitest('vitest 3', 'earlier'),
  ...ofVitest('vitest 4', 'vitest-4'),
  ...ofJest('Jest 29', 'earlier', { beginsWithFile: true }),
  {
    title: 'node:test in one process',
    command: `${NODE_TEST} --test-isolation=none ${plain('node.cjs').join(' ')}`,
  },
  { title: 'go in a script', command: `sh -c '${GO} -json -p 1 ./a ./b ./c'`, flags: '--go-json' },
  hardOfVitest('vitest'),
  hardOfVitest('vitest 3', 'earlier'),
  hardOfVitest('vitest 4', 'vitest-4'),
  hardOfJest('Jest'),
  { ...hardOfJest('Jest 29', 'earlier'), beginsWithFile: true },
  ...hooksOfNode(),
  ...hooksOfJest('Jest'),
  ...hooksOfJest('Jest 29', 'earlier'),
  ...hooksOfVitest('vitest'),
  ...hooksOfVitest('vitest 3', 'earlier'),
  ...hooksOfVitest('vitest 4', 'vitest-4'),
  hard(
    'node:test',
    `${NODE_TEST} --test-concurrency=1 js/hard.node.cjs js/broken.node.cjs`,
    HARD_NODE,
  ),
  hard('pytest', `${PYTEST} --continue-on-collection-errors python/test_{hard,broken}.py`, [
    [/test_set_up$/, 'hook'],
    [/test_tear_down$/, 'after'],
    [/test_broken.py$/, 'load'],
    [/test_killed$/, 'killed'],
  ]),
  hard('JUnit', `${JUNIT} -c Hard`, [
    [/twice.*2/, 'second'],
    [/SetUp$/, 'hook'],
    [/killed/, 'killed'],
  ]),
  hard('go', `${GO} -json ./hard`, [
    [/Test_table\/second$/, 'second'],
    [/Test_killed$/, 'killed'],
  ]),
  xml('jest-junit, parallel', `JEST_JUNIT_OUTPUT_DIR=. ${JEST_JUNIT} -w 3`, { isParallel: true }),
  xml('jest-junit, far east', `TZ=Asia/Tokyo JEST_JUNIT_OUTPUT_DIR=. ${JEST_JUNIT} -i`, {
    isNarrow: true,
  }),
  xml(
    'vitest, shuffled',
    `${vitest()} plain/ --sequence.shuffle --reporter=junit --outputFile=../junit.xml`,
  ),
  xml('pytest-xdist', `${PYTEST} ${PLAIN_PYTHON} -n 3 --dist loadfile --junitxml=junit.xml`, {
    isParallel: true,
  }),
  xml(
    'go-junit-report',
    `sh -c '${GO} -v -p 1 ./a ./b ./c | bin/go-junit-report -set-exit-code >junit.xml'`,
  ),
]
