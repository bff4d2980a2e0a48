// Every command has an example that it accepts, and its help begins with its own options.
import t from 'tap'
import { runCommand } from '../testing/command-in-process.ts'
import { helpSections, helpTextOf } from './command-help.ts'
import { allCommands } from './command-tree.ts'
import { optionGroups } from './option-groups.ts'

const io = { env: {}, stdout: {}, stderr: {} } as never

/** The words that a shell passes to `actorlog`. */
function wordsOf(example: string): string[] {
  const line = example.replace(/ {2}# .*/, '').replace(/^.*?\bactorlog /, '')
  const words = line.replace(/\)"?$/, '').match(/'[^']*'|\S+/g) ?? []
  const end = words.findIndex((word) => word === '|' || word === '>')
  return words.slice(0, end < 0 ? undefined : end).map((word) => word.replaceAll("'", ''))
}

const commands = await allCommands(io)

/** The command that would run. */
function parsed(example: string): string | undefined {
  let ran: string | undefined
  for (const [words, command] of commands) {
    command.action(() => {
      ran = words
    })
  }
  const [first = '', ...rest] = wordsOf(example)
  commands.get(first)?.parse(rest, { from: 'user' })
  return ran
}

t.test('every command has an example, and every example parses as its command', async (t) => {
  const all = [...commands.keys()]
  const described = helpSections.flatMap(({ commands }) => Object.entries(commands))
  t.same(
    all.filter((words) => helpTextOf(words).examples.length === 0),
    [],
    'add an example in cli/help',
  )
  for (const [words, { examples }] of described) {
    t.ok(all.includes(words), `${words} is a command`)
    for (const example of examples) t.equal(parsed(example), words, example)
  }
  t.throws(() => parsed('actorlog topic create orders --no-such-flag'), /unknown option/)
  t.throws(() => parsed('actorlog topic create'), /missing required argument/)
})

t.test('help shows own options, then the common ones briefly, then examples', async (t) => {
  const { stdout } = await runCommand('topic', 'delete', '--help')
  t.match(
    stdout,
    /\nOptions:\n[\s\S]* {2}-y, --yes [\s\S]*\nCommon options.*\n {2}-b [^:]* --json /,
  )
  t.match(stdout, /\n\nExamples:\n {2}actorlog topic delete /)
  t.notMatch(stdout, 'disable colors')
  t.match((await runCommand('topic', '--help')).stdout, /Examples:\n {2}actorlog topic create /)
  t.match((await runCommand('help', 'options')).stdout, /--no-color +disable colors/)
})

t.test('a command with groups has every option under a heading', async (t) => {
  for (const [words, groups] of Object.entries(optionGroups)) {
    const { stdout } = await runCommand(...words.split(' '), '--help')
    const ungrouped = /^Options:\n(.*?)\n\n/ms.exec(stdout)?.[1]
    t.equal(ungrouped, undefined, `${words}: give it a heading in cli/help/option-groups.ts`)
    const headings = Object.keys(groups)
      .map((it) => stdout.indexOf(`\n${it}:\n`))
      .filter((at) => at >= 0)
    t.same(
      headings,
      headings.toSorted((a, b) => a - b),
      `${words}: in order`,
    )
  }
  t.match((await runCommand('exec', '--help')).stdout, /\nSecurity:\n {2}--tls /)
})

t.test("Compose's other words get a hint, with the cluster's name", async (t) => {
  for (const [words, tried] of Object.entries({
    'up -d': 'start -d --if-not-running',
    'down -v': 'stop',
    'ps --name shop': 'status --name shop',
    'help up': 'start',
  })) {
    const { code, stderr } = await runCommand(...words.split(' '))
    t.equal(code, 2)
    t.notMatch(stderr, /\n +at /, '-v asks for no stack trace here')
    t.match(stderr, new RegExp(`Compose's .* actorlog ${tried}\\n`, 's'))
  }
  t.notMatch((await runCommand('topic', 'up')).stderr, /Compose/)
})

t.test('a remark stands below its example, since zsh would pass on a comment', async (t) => {
  const { stdout } = await runCommand('wait', 'lag', '--help')
  t.match(stdout, /\n {2}actorlog wait lag billing\n {6}until it has committed everything\n/)
})
