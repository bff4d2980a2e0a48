// Generated programs of actors, on virtual and on real threads. The judge has a process of its own, as the code of a
// virtual thread that has ended leaves rejections behind.
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { LONG, searchSize } from '@actorlog/assert/long-tests'
import t from 'tap'
import { PLANTED_BUGS } from './planted-bugs.ts'

const JUDGE = fileURLToPath(new URL('./judge-main.ts', import.meta.url))

function judge(...words: (string | number)[]): Promise<string> {
  return new Promise((resolve) => {
    // A full stash may rightly warn. The warnings of programs about life are judged on virtual threads.
    const args = [
      ...(words.includes('life') ? ['--no-warnings'] : []),
      // Node warns of `stripTypeScriptTypes`, which only virtual threads need.
      ...(words.includes('--real') ? [] : ['--disable-warning=ExperimentalWarning']),
      JUDGE,
      '--from',
      '1',
      ...words.map(String),
    ]
    execFile(process.execPath, args, (_, stdout, stderr) => resolve(stdout + stderr))
  })
}

for (const [kind, threads, seeds] of [
  ['delivery', 'virtual', searchSize(12, 400)],
  ['life', 'virtual', searchSize(12, 300)],
  ['rooms', 'virtual', searchSize(8, 300)],
  ['delivery', 'real', searchSize(1, 50)],
  ['life', 'real', searchSize(1, 15)],
  ['rooms', 'real', searchSize(1, 10)],
] as const) {
  t.test(`the rules of ${kind} hold on ${threads} threads`, async (t) => {
    const output = await judge(
      '--kind',
      kind,
      '--seeds',
      seeds,
      ...(threads === 'real' ? ['--real'] : []),
    )
    t.equal(output, `seeds from 1: ${seeds} passed, 0 failed\n`)
  })
}

t.test(
  'a close during the trial of an import ends no pool early, and leaves no thread',
  async (t) => {
    t.equal(
      await judge('--kind', 'delivery', '--from', 70, '--seeds', 1),
      'seeds from 70: 1 passed, 0 failed\n',
    )
  },
)

t.test('a main thread that blocks before a restart makes no import overdue', async (t) => {
  t.equal(
    await judge('--kind', 'delivery', '--from', 891, '--seeds', 1),
    'seeds from 891: 1 passed, 0 failed\n',
  )
})

t.test('a hook that has waited for its broken service still has time to finish', async (t) => {
  t.equal(
    await judge('--kind', 'life', '--from', 903659339, '--seeds', 1),
    'seeds from 903659339: 1 passed, 0 failed\n',
  )
})

t.test('a new child gets what has waited at a subscriber from before two deaths', async (t) => {
  t.equal(
    await judge('--kind', 'rooms', '--from', 749476157, '--seeds', 1, '--placement', 'several'),
    'seeds from 749476157: 1 passed, 0 failed\n',
  )
})

t.test('an actor by key starts after two threads have died while they imported', async (t) => {
  t.equal(
    await judge('--kind', 'rooms', '--from', 749476415, '--seeds', 1, '--placement', 'worker'),
    'seeds from 749476415: 1 passed, 0 failed\n',
  )
})

t.test('a child does not come back with the input of its predecessor', async (t) => {
  t.equal(
    await judge('--kind', 'rooms', '--from', 905727392, '--seeds', 2),
    'seeds from 905727392: 2 passed, 0 failed\n',
  )
})

t.test('an instance may start before the death of its predecessor is reported', async (t) => {
  t.equal(
    await judge('--kind', 'rooms', '--from', 237, '--seeds', 1),
    'seeds from 237: 1 passed, 0 failed\n',
  )
})

t.test('a seed gives the same run each time', LONG, async (t) => {
  const run = () => judge('--seeds', 200, '--plant', 'a closed port throws', '--verbose')
  const [first, second] = await Promise.all([run(), run()])
  t.match(first, /"type":"began"/)
  t.equal(first, second)
})

for (const [index, [name, { rule }]] of Object.entries(PLANTED_BUGS).entries()) {
  t.test(`the judge finds that ${name}`, index === 0 ? {} : LONG, async (t) => {
    t.match(await judge('--seeds', 1500, '--plant', name), new RegExp(`^seed \\d+ ${rule}: `, 'm'))
  })
}
