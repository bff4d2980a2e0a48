// Keeps libuv's threads busy without using a core, which hashes would take from the brokers.
import { execFileSync } from 'node:child_process'
import { closeSync, openSync, read, rmSync, writeSync } from 'node:fs'
import { join } from 'node:path'

/** Each reads one byte from a pipe, so a new job waits for 200 ms. */
const QUEUED_JOBS = 100
const JOB_EVERY_MS = 2

/** Returns the function that ends it. */
export function fillPool(folder: string): () => Promise<void> {
  const path = join(folder, 'pipe')
  execFileSync('mkfifo', [path])
  const pipe = openSync(path, 'r+')
  rmSync(path)
  let isOver = false
  const readAgain = (done: () => void): void =>
    read(pipe, Buffer.alloc(1), 0, 1, null, () => (isOver ? done() : readAgain(done)))
  const jobs = Array.from({ length: QUEUED_JOBS }, () => new Promise<void>(readAgain))
  const timer = setInterval(() => writeSync(pipe, 'x'), JOB_EVERY_MS)
  return async () => {
    isOver = true
    clearInterval(timer)
    writeSync(pipe, 'x'.repeat(QUEUED_JOBS))
    await Promise.all(jobs)
    closeSync(pipe)
  }
}
