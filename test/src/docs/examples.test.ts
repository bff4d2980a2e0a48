// Runs the examples of the manual. A block that begins with `// name.mjs` is a file; it is run unless another block of
// its page names it, and a `text` block right behind it is its output. A console block behind `<!-- run -->` is a
// session: its commands must print the lines that it shows, and succeed; behind `<!-- run, exit N -->`, the last must
// end with that code. A block that begins with `# name.yaml` is a file for them.
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { WITH_LINKS } from '@actorlog/assert/wine-limits'
import t, { containing, type Test } from 'tap'
import { type Block, pages } from './pages.ts'
import { BUNDLE, FILE, newProject } from './project.ts'

const RUN = /<!-- run(?:, exit (\d+))? -->\s*$/
const DATA_FILE = /^# ([\w.-]+\.yaml)\n/
/** Examples for other test runners are run from the installed package, in test/compatibility/package. */
const FOREIGN = /from '(vitest|@jest\/globals)'|require\('actorlog/
const CLI = join(BUNDLE, 'actorlog-cli.js')
/** The manual shows the default ports; a test must not take them. */
const PRELUDE = `set -e -o pipefail
npx() { "$@"; }
actorlog() { if [ "$1" = start ]; then set -- "$@" --port auto; fi; "${process.execPath}" "${CLI}" "$@"; }
trap 'actorlog stop >/dev/null 2>&1 || true' EXIT
`

/** The same, with functions that pass on their words and input as the scripts do that npm installs on Windows. */
const POWERSHELL_PRELUDE = `$ErrorActionPreference = 'Stop'
$PSNativeCommandUseErrorActionPreference = $true
function actorlog {
  if ($args[0] -eq 'start') { $args += '--port', 'auto' }
  if ($MyInvocation.ExpectingInput) { $input | & '${process.execPath}' '${CLI}' $args }
  else { & '${process.execPath}' '${CLI}' $args }
}
trap { $PSNativeCommandUseErrorActionPreference = $false; actorlog stop; break }
`
/** `DOCS_SHELL=pwsh` tries PowerShell on any system. */
const SHELL = process.env['DOCS_SHELL'] ?? (process.platform === 'win32' ? 'pwsh' : 'bash')
const hasShell = spawnSync(SHELL, ['--version']).status === 0

/** A line in the form that platforms.md gives for PowerShell. */
function forPowerShell(line: string): string {
  return line
    .replaceAll('npx actorlog', 'actorlog')
    .replace(/^seq (\d+)/, '1..$1')
    .replace(/^printf ('.*)\\n'/, "$1'")
    .replace(/'[^']*'|(--(?= )|[^\s']+,[^\s']+)/g, (all, word) => (word ? `'${word}'` : all))
}

function commandsOf({ text, before }: Block): { command: string; code: string | undefined }[] {
  const commands = text.split('\n').flatMap((line) => /^\$ (.*)/.exec(line)?.[1] ?? [])
  const code = RUN.exec(before)?.[1]
  return commands.map((command, at) => ({
    command,
    code: at === commands.length - 1 ? code : undefined,
  }))
}

function runSession(folder: string, sessions: readonly Block[]) {
  const commands = sessions.flatMap(commandsOf).flatMap(({ command, code }) => {
    if (SHELL === 'bash')
      return [code ? `code=0; ${command} || code=$?; [ $code = ${code} ]` : command]
    const words = forPowerShell(command)
    return [code ? `try { ${words} } catch {}; if ($LASTEXITCODE -ne ${code}) { throw }` : words]
  })
  if (SHELL === 'bash') return run(folder, 'bash', '-c', PRELUDE + commands.join('\n'))
  const end = 'try { actorlog stop } catch {}; exit 0'
  const script = POWERSHELL_PRELUDE + [...commands, end].join('\n')
  writeFileSync(join(folder, 'session.ps1'), script)
  return run(folder, SHELL, '-NoProfile', '-File', 'session.ps1')
}

function run(folder: string, program: string, ...words: string[]) {
  const { NODE_OPTIONS: _, FORCE_COLOR: __, ...inherited } = process.env
  const env = { ...inherited, ACTORLOG_HOME: join(folder, 'home') }
  return spawnSync(program, words, { cwd: folder, env, encoding: 'utf8', timeout: 300_000 })
}

function isSession({ before }: Block): boolean {
  return RUN.test(before)
}

function sessionsOf(path: string): Block[] {
  return all.find((page) => page.path === path)?.blocks.filter(isSession) ?? []
}

function projectOf(t: Test): string {
  const parent = mkdtempSync(join(tmpdir(), 'actorlog-docs-'))
  t.teardown(() => rmSync(parent, { recursive: true, force: true }))
  return newProject(parent)
}

function checkSessions(t: Test, folder: string, sessions: readonly Block[]): void {
  if (!hasShell) return void t.pass('its commands', { skip: `${SHELL} is not installed` })
  const lines = sessions.flatMap(({ text }) => text.split('\n'))
  const { status, stdout, stderr } = runSession(folder, sessions)
  t.equal(status, 0, 'the commands succeed', { stdout, stderr })
  for (const shown of lines.filter((line) => line !== '' && !line.startsWith('$ '))) {
    t.match(withoutPorts(stdout + stderr), containing(withoutPorts(shown)))
  }
}

function withoutPorts(text: string): string {
  return text.replace(/localhost:\d+/g, 'localhost')
}

const all = pages()
for (const { path, blocks } of all) {
  const files = blocks.flatMap((block, at) => {
    const name = FILE.exec(block.text)?.[1]
    return name === undefined ? [] : [{ name, text: block.text, next: blocks[at + 1] }]
  })
  const sessions = blocks.filter(isSession)
  if (files.length + sessions.length === 0) continue

  // A copy, because tap writes into it when TAP_GREP skips a page.
  t.test(path, { ...WITH_LINKS }, async (t) => {
    const folder = projectOf(t)
    for (const { name, text } of files) writeFileSync(join(folder, name), text)
    for (const { text } of blocks) {
      const name = DATA_FILE.exec(text)?.[1]
      if (name !== undefined) writeFileSync(join(folder, name), text)
    }

    for (const { name, text, next } of files) {
      const isUsed = blocks.some((other) => other.text !== text && other.text.includes(`./${name}`))
      if (isUsed || FOREIGN.test(text)) continue
      const { status, stdout, stderr } = run(folder, process.execPath, name)
      t.equal(status, 0, name, { stdout, stderr })
      if (next?.language === 'text' && next.before.trim() === '') t.equal(stdout, next.text)
    }

    if (sessions.length > 0) checkSessions(t, folder, sessions)
  })
}

for (const readme of ['README.md', 'packages/actorlog/README.md']) {
  t.test(
    `${readme}, and then getting-started.md with the same home`,
    { ...WITH_LINKS },
    async (t) => {
      const sessions = [readme, 'docs/getting-started.md'].map(sessionsOf)
      t.ok(sessions.every(({ length }) => length > 0))
      // `chaos run` leaves nothing in the home.
      checkSessions(
        t,
        projectOf(t),
        sessions.flat().filter(({ text }) => !text.includes('chaos run')),
      )
    },
  )
}
