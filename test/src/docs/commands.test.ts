// Every `actorlog` command line of the manual parses as a real command, also those that no test can run.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import t from 'tap'
import { ROOT } from '../style/repository.ts'
import { pages } from './pages.ts'

const tree = join(ROOT, 'packages/cli/src/help/command-tree.ts')
const { allCommands } = await import(pathToFileURL(tree).href)
const commands = await allCommands({ env: {}, stdout: {}, stderr: {} })
for (const command of commands.values()) command.action(() => {})

/** `actorlog` where a shell expects a command, and its words up to a pipe, a redirection or a comment. */
const COMMAND =
  /(?:^\$ |^|[|(] ?|run: |npx )(?:\w+=\S* )*actorlog ([a-z](?:'[^']*'|"[^"]*"|[^|<>#)&;\n])*)/gm
/** In a sentence, a command may lack its arguments, or have a word in capitals for one. */
const ABBREVIATED =
  /missing required|argument missing|required option|argument '[A-Z:]+' is invalid/

const linesOf = (text: string) =>
  [...text.replace(/\\\n/g, ' ').matchAll(COMMAND)].map(([, line = '']) => line.trim())

function errorOf(line: string): string | undefined {
  const [first = '', ...rest] = (line.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? []).map((word) =>
    word.replace(/['"]/g, ''),
  )
  if (first === 'help' || rest.includes('--help')) return undefined
  if (!commands.has(first)) return `unknown command '${first}'`
  try {
    commands.get(first).parse(rest, { from: 'user' })
    return undefined
  } catch (error) {
    return (error as Error).message
  }
}

t.test('a wrong command line is found', async (t) => {
  const session = "$ echo a | npx actorlog produce 'a b' \\\n  --keys x # why\nactorlog  stopped\n"
  t.match(linesOf(session).map(errorOf), [/unknown option '--keys'/])
  t.match(errorOf('topics list'), /unknown command/)
  t.ok(errorOf('topic make orders'))
})

t.test('the command lines of the manual parse', async (t) => {
  const lines = pages().flatMap(({ path, prose, blocks }) => [
    ...blocks
      .filter(({ language }) => ['sh', 'console', 'yaml'].includes(language))
      .flatMap(({ text }) => linesOf(text))
      .map((line) => ({ path, line, error: errorOf(line) })),
    // The generated page has usage lines, and a test of its own for the examples.
    ...(path.endsWith('reference/commands.md') ? [] : (prose.match(/`[^`]*`/g) ?? []))
      .flatMap((code) => linesOf(code.slice(1, -1).replaceAll('\n', ' ')))
      .filter((line) => !/[…[\\]/.test(line))
      .map((line) => ({ path, line, error: errorOf(line) }))
      .filter(({ error = '' }) => !ABBREVIATED.test(error)),
  ])
  t.ok(lines.length > 100, `${lines.length} command lines`)
  t.same(
    lines.filter(({ error }) => error !== undefined),
    [],
  )
})
