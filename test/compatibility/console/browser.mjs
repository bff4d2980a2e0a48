// What the browser's checks share: a page, commands as a shell runs them, and the tally.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { eventually as poll } from '@actorlog/assert/eventually'

const { chromium } = createRequire(join(process.env.CLIENT_FOLDER, 'x.js'))('playwright-core')
export const cli = fileURLToPath(
  new URL('../../../packages/actorlog/dist/bundle/actorlog-cli.js', import.meta.url),
)

export const browser = await chromium.launch({ executablePath: process.env.CHROMIUM })
export const page = await browser.newPage({ viewport: { width: 1280, height: 800 } })
export const dialog = page.getByRole('dialog')
export const problems = []
// So that what it has started ends with it.
process.on('SIGTERM', () => process.exit(1))
page.setDefaultTimeout(40_000)
page.on('pageerror', (error) => problems.push(String(error)))
page.on('console', (line) => /Content Security/.test(line.text()) && problems.push(line.text()))

export const click = (name, where = page) =>
  where.getByRole('button', { name, exact: true }).click()
export const see = (text) => page.getByText(text).first().waitFor()

/** Loads a page anew, as the address bar does. */
export async function open(hash) {
  await page.evaluate((it) => {
    history.replaceState(null, '', it)
    return new Promise((resolve) => {
      dispatchEvent(new Event('hashchange'))
      requestAnimationFrame(() => requestAnimationFrame(resolve))
    })
  }, hash)
}

/** By label: a text is typed or chosen, and a boolean ticks a box. */
export async function fill(fields, where = page) {
  for (const [label, value] of Object.entries(fields)) {
    const control = where.getByLabel(label, { exact: true })
    if (typeof value === 'boolean') await control.setChecked(value)
    else if (await control.evaluate((it) => it.tagName === 'SELECT'))
      await control.selectOption(value)
    else await control.fill(value)
  }
}

/** The texts of the cells of each row. */
export function cellsOf(where) {
  return where
    .locator('tbody tr')
    .evaluateAll((rows) => rows.map((row) => [...row.cells].map((it) => it.textContent.trim())))
}

/** Repeats `work` until it does not throw. */
export async function eventually(work) {
  let failure
  const attempt = async () => {
    try {
      return { result: await work() }
    } catch (error) {
      failure = error
    }
  }
  return await poll(attempt, { timeoutMs: 40_000, intervalMs: 100 }).then(
    ({ result }) => result,
    () => Promise.reject(failure),
  )
}

export async function check(name, work) {
  try {
    await work()
    console.log(`ok ${name}`)
  } catch (error) {
    const text = await page.locator('body').textContent()
    console.log(`FAILED ${name}\n${error.stack}\n${text.slice(0, 2000)}`)
    await browser.close()
    process.exit(1)
  }
}

/** Runs a command line as the console shows it. */
export function shell(line, env = {}) {
  const script = `actorlog() { "$0" "$CLI" "$@"; }; ${line}`
  const options = { env: { ...process.env, ...env, CLI: cli }, maxBuffer: 2 ** 26 }
  return new Promise((resolve) => {
    execFile('bash', ['-c', script, process.execPath], options, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr }),
    ).stdin.end()
  })
}

/** Starts a command that serves a console, until this process ends; resolves to its ready event. */
export async function serve(words, env = {}) {
  const options = { env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'ignore'] }
  const child = spawn(process.execPath, [cli, ...words, '--json'], options)
  process.on('exit', () => child.kill())
  const [line] = await once(createInterface(child.stdout), 'line')
  const stop = () => child.kill('SIGINT') && once(child, 'exit')
  return { ...JSON.parse(line), pid: child.pid, stop }
}
