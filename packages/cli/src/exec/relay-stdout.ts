// Passes the command's stdout on unchanged, and shows each chunk to a reader.
import type { Readable } from 'node:stream'
import type { Out } from '../io.ts'

/** A process that has outlived the command may keep the pipe open for ever. */
const LINGER_MS = 1_000
/** More than a pipe holds, so the rest is of such a process too. */
const LATE_BYTES_MAX = 4 * 1024 * 1024

/** Resolves when all is passed on that the command has written before `exited`. */
export async function relayStdout(
  source: Readable,
  target: Out,
  onChunk: (chunk: Buffer) => void,
  exited: Promise<unknown>,
): Promise<void> {
  let isWaitingForTarget = false
  let hasWaited = false
  let lateBytes = 0
  let timer: NodeJS.Timeout | undefined
  // The immediate comes after a look at the pipe, also if this process has stalled.
  const check = (): void =>
    void setImmediate(() => {
      if (!isWaitingForTarget && !hasWaited) source.destroy()
      hasWaited = false
    })
  void exited.then(() => {
    if (!source.destroyed) timer = setInterval(check, LINGER_MS)
  })
  try {
    for await (const chunk of source) {
      onChunk(chunk)
      if (!target.write(chunk)) {
        isWaitingForTarget = true
        await new Promise<void>((resolve) => target.once('drain', resolve))
        isWaitingForTarget = false
        hasWaited = true
      }
      if (timer !== undefined) lateBytes += chunk.length
      if (lateBytes > LATE_BYTES_MAX) break
    }
  } catch (error) {
    // `check` ends the loop by destroying the stream.
    if (timer === undefined) throw error
  } finally {
    clearInterval(timer)
  }
}
