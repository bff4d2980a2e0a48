// Measures a cell in a process of its own, so that no cell inherits the state or the warm code of another.
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import type { CellOrder, CellResult } from './cell.ts'

const REAL_MS_MAX = 300_000

export async function measureCell(order: Omit<CellOrder, 'folder'>): Promise<CellResult> {
  const folder = mkdtempSync(join(tmpdir(), 'actorlog-bench-'))
  const child = fork(
    new URL('cell-child.js', import.meta.url),
    [JSON.stringify({ ...order, folder })],
    {
      execArgv: ['--no-warnings'],
      env: { ...process.env, ACTORLOG_HOME: folder, TMPDIR: folder },
      timeout: REAL_MS_MAX,
      killSignal: 'SIGKILL',
    },
  )
  const exited = once(child, 'exit')
  const failed = exited.then(([code, signal]): [CellResult] => [
    { error: `its process has ended with ${signal ?? code}, without a result`, warnings: [] },
  ])
  const [result] = await Promise.race([once(child, 'message'), failed])
  child.kill('SIGKILL')
  await exited
  rmSync(folder, { recursive: true, force: true })
  return result
}
