// Runs test files as `npm test` does, in one process that ends at the first failure, with edits applied as it loads.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import type { Edit } from './mutant.ts'

/** The repository. */
export const ROOT: string = fileURLToPath(new URL('../../../../', import.meta.url))

const HOOKS = new URL('./operator-import-child.ts', import.meta.url).href
const RESULT = '# result '
/** The system counts the CPU time and sends SIGXCPU, so a busy machine does not make a mutant look caught. */
const WITH_CPU_LIMIT = 'ulimit -c 0 && ulimit -t $(($0 + 5)) && ulimit -S -t "$0" && exec "$@"'
/** A mutant that waits uses no CPU. No machine is so busy that a run needs this multiple of its CPU limit. */
const WALL_PER_CPU = 20
/** Ends a loop that allocates long before it troubles the machine. Node then aborts. */
const HEAP_LIMIT = '--max-old-space-size=1024'

/** How a run of tests ended. */
export interface TestRun {
  readonly outcome: 'passed' | 'failed' | 'hung'
  /** The CPU time of each file that passed, in their order. The next file, if there is one, ended the run. */
  readonly cpuMs: readonly number[]
}

/** Runs `files`. Throws if something other than the tests or their limits ends the process. */
export async function runTests(
  files: readonly string[],
  edits: readonly Edit[],
  cpuSecondsMax: number,
  wallSecondsMax: number = WALL_PER_CPU * cpuSecondsMax,
): Promise<TestRun> {
  const node = [process.execPath, HEAP_LIMIT, '--import', HOOKS, '.ci/test-process.mjs', ...files]
  const child = spawn('sh', ['-c', WITH_CPU_LIMIT, String(cpuSecondsMax), ...node], {
    cwd: ROOT,
    env: { ...process.env, MUTANT_EDITS: JSON.stringify(edits), TAP_BAIL: '1', TAP_TIMEOUT: '0' },
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: wallSecondsMax * 1000,
    killSignal: 'SIGKILL',
  })
  const cpuMs: number[] = []
  createInterface({ input: child.stdout }).on('line', (line) => {
    const result = line.startsWith(RESULT) ? JSON.parse(line.slice(RESULT.length)) : undefined
    if (result?.isOk === true) cpuMs.push(result.cpuMs)
  })
  const [code, signal] = await once(child, 'close')
  if (child.killed || signal === 'SIGXCPU' || signal === 'SIGABRT')
    return { outcome: 'hung', cpuMs }
  if (signal !== null) throw new Error(`${signal} ended the tests, so their result is unknown`)
  return { outcome: code === 0 && cpuMs.length === files.length ? 'passed' : 'failed', cpuMs }
}
