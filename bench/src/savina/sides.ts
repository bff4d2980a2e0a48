// The processes that run the loads. Each side has its own, so that no side pays for another's heap or async hooks.
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { env, execPath } from 'node:process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { install } from '../npm-cache.ts'
import { atExit } from '../processes.ts'
import { missingOf } from '../quoted/needs.ts'
import { skip } from '../skipped.ts'
import type { Measured } from './loads.ts'

export interface SideProcess extends AsyncDisposable {
  run(load: string, size: number): Promise<Measured>
}

/** Another runtime. */
export interface Peer {
  readonly version: string
  readonly start: () => SideProcess
}

const NACT = 'nact@7.6.2'

const running = new Set<ChildProcess>()
atExit(() => {
  for (const child of running) child.kill('SIGKILL')
})

export function startActorlog(workers: number, checkout: string = pathOf('../../..')): SideProcess {
  const words = ['--expose-gc', pathOf('actorlog-child.js'), `${workers}`]
  return startProcess(execPath, words, { SAVINA_CHECKOUT: resolve(checkout) })
}

export function nact(): Peer | undefined {
  const folder = install([NACT], ['--ignore-scripts'])
  if (folder === undefined) return skip('nact', 'npm could not install it')
  return {
    version: NACT,
    start: () => startProcess(execPath, ['--expose-gc', pathOf('nact-child.js'), folder]),
  }
}

export function erlang(): Peer | undefined {
  if (missingOf(['Erlang']).length > 0) return skip('Erlang', "Debian's erlang-base has it")
  const folder = mkdtempSync(join(tmpdir(), 'actorlog-savina-'))
  atExit(() => rmSync(folder, { recursive: true }))
  execFileSync('erlc', ['-o', folder, pathOf('../../clients/savina.erl')])
  const print = 'io:put_chars(erlang:system_info(otp_release)), halt().'
  const release = execFileSync('erl', ['-noshell', '-eval', print], { encoding: 'utf8' })
  const words = ['+S', '2', '+P', '2000000', '-noshell', '-pa', folder, '-s', 'savina', 'main']
  return {
    version: `Erlang/OTP ${release}`,
    start: () => startProcess('erl', words, { ERL_CRASH_DUMP_SECONDS: '0' }),
  }
}

/** Runs one load, and ends the process. */
export async function runOnce(started: SideProcess, load: string, size: number): Promise<Measured> {
  await using side = started
  return await side.run(load, size)
}

function startProcess(
  program: string,
  words: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): SideProcess {
  const child = spawn(program, words, {
    env: { ...env, ...variables },
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  running.add(child)
  const closed = once(child, 'close')
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  return {
    async run(load, size) {
      child.stdin.write(`${load} ${size}\n`)
      const { value = 'it has ended' } = await lines.next()
      if (!/^\{"\w+":/.test(value))
        throw new Error(`${program} ${words.join(' ')} has failed in ${load}: ${value}`)
      return JSON.parse(value)
    },
    // A side holds nothing that must be saved, and an orderly end of many actors takes seconds.
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL')
      await closed
      running.delete(child)
    },
  }
}

function pathOf(relative: string): string {
  return fileURLToPath(new URL(relative, import.meta.url))
}
