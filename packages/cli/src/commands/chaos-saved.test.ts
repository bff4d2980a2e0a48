// A saved file gives back the words of its run, and holds no secret.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { shellWord } from '@actorlog/user-io/text'
import t from 'tap'
import { repeatCommand } from './chaos-repeat.ts'
import { chaosRunCommand } from './chaos-run.ts'
import { joinedWords, type SavedRun, savedWords, saveRun } from './chaos-saved.ts'

const path = join(t.testdir(), 'chaos.yaml')
const { options } = chaosRunCommand({} as never, () => {})

function saved(words: string[], env = {}, more: Partial<SavedRun> = {}) {
  const warnings: string[] = []
  saveRun(
    path,
    { words, options, declared: {}, roles: [], verdict: 'passed', ...more },
    env,
    (it) => warnings.push(it),
  )
  return { text: readFileSync(path, 'utf8'), warnings }
}

t.test('each word comes back as it was, without those about one call', async (t) => {
  const kept = ['--stored', 'psql "$URL" # a\nb', '--body={"id":"{{id}}"}', '--seed', '007']
  const command = ['--', 'node', 'app.js', '--save', '', 'true', 'null', '1e3']
  saved(['--save', 'a.yaml', '-q', ...kept, '--html=a.html', '--plan', ...command])
  t.same(savedWords(path, {}), [...kept, ...command])
  t.same(joinedWords(['-v', '--', 'a'], ['--json']), ['-v', '--json', '--', 'a'])
  t.same(joinedWords(['-v', '--', 'a'], ['--', 'b']), ['-v', '--', 'b'])
})

t.test('the command that repeats a finding runs, and leaves the file alone', async (t) => {
  const step = ['--step', 'redelivery']
  t.same(joinedWords(['--battery', 'quick', '-v'], step), ['-v', ...step])
  t.same(joinedWords(['--battery=quick'], ['--shard=1/2']), ['--battery=quick', '--shard=1/2'])
  t.equal(
    repeatCommand(['run', '--save', 'a.yaml', '--', 'a'], step, {}),
    `actorlog chaos run --step redelivery ${shellWord('--')} a`,
  )
})

t.test('the command that repeats a finding hides the same secrets as the file', async (t) => {
  const words = ['--body', '{"token":"hunter22"}', '--stored', 'curl -H "X-Api-Key: hunter22" a']
  t.notMatch(repeatCommand(['run', ...words], [], {}), /hunter22/)
})

t.test('a mistake in the roles of a file is named', async (t) => {
  const words = (text: string) => {
    writeFileSync(path, text)
    return savedWords(path, {})
  }
  t.throws(() => words('commandLine: []\nroles:\n  a:\u00a0result'), /plain space/)
  t.throws(() => words('commandLine: []\nroles: { a: Result }'), /role of "a".*not "Result"/)
})

t.test('known roles become declarations', async (t) => {
  const about = { isDeclared: false, evidence: 'why' }
  const roles = [
    { ...about, kind: 'topic', name: 'a', role: 'notice' },
    { ...about, kind: 'collection', name: 'a', role: 'dead-letters' },
    { ...about, kind: 'topic', name: 'b', role: 'unknown' },
  ] as const
  saved([], {}, { roles, declared: { c: 'retry' } })
  t.same(savedWords(path, {}), [
    '--role=topic:a=notice',
    '--role=table:a=dead-letters',
    '--role=c=retry',
  ])
  saved([], {}, { roles, verdict: 'violated' })
  t.same(savedWords(path, {}), ['--role=topic:a=notice'])
  saved([], {}, { roles, verdict: 'inconclusive' })
  t.same(savedWords(path, {}), [])
})

t.test('a secret is left to a variable', async (t) => {
  for (const words of [
    ['--database', 'postgres://app:hunter22@localhost/shop'],
    ['--sasl', 'app:hunter22'],
    ['-H', 'Authorization: Bearer hunter22'],
    ['--stored', 'redis-cli -a hunter22 hkeys a'],
    ['--stored', 'curl -H "X-Api-Key: hunter22" localhost'],
    ['--body', '{"id":"{{id}}","token":"hunter22"}'],
    ['--', 'app', '--password', 'hunter22'],
    ['--', 'env', 'API_TOKEN=hunter22'],
  ]) {
    const { text, warnings } = saved(words)
    t.notMatch(text + warnings, /hunter22/)
    t.match(warnings, [/set CHAOS_SECRET_1/])
    t.throws(() => savedWords(path, {}), /needs the variable CHAOS_SECRET_1/)
    t.same(savedWords(path, { CHAOS_SECRET_1: words.at(-1) }), words)
    const env = { APP_PASSWORD: 'hunter22' }
    t.notMatch(saved(words, env).text, /hunter22/)
    t.same(savedWords(path, env), words)
  }
})

t.test('a mistake in the file is named', async (t) => {
  for (const [text, error] of [
    ['commandLine: node app.js', /list of words/],
    ['commandLine: [null]', /a word of commandLine/],
    ['commandLine: []\ninstances: 2', /put instances into another/],
  ] as const) {
    writeFileSync(path, text)
    t.throws(() => savedWords(path, {}), error)
  }
})
