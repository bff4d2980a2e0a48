// Connects a command line to the streams and signals of this process.

import type { ProcessIo, WholeMain } from './io.ts'
import { commandFirst } from './words.ts'

/** Runs the command in the process's arguments. `load` is called once the signals have their handlers. */
export function runProgram(load: () => Promise<{ readonly main: WholeMain }>): void {
  const interrupt = new AbortController()
  let exitsWhenDone = false
  const io: ProcessIo = {
    env: process.env,
    stdin: process.stdin,
    stdout: process.stdout,
    stderr: process.stderr,
    interrupted: interrupt.signal,
    exitWhenDone: () => {
      exitsWhenDone = true
    },
  }

  const words = process.argv.slice(2)
  const [commandWord] = commandFirst(words)

  // A reader that closes the pipe (`| head -1`) ends the program silently. Only `produce` and the scripts that change
  // something continue, because that matters more than their output, and `exec`, whose exit code is its command's.
  // 'drain' releases whatever waits for the reader.
  const outlivesReader = /^(produce$|exec$|kafka-(?!console-consumer))/.test(commandWord ?? '')
  // These leave their group first, or its next member would wait for the session to end.
  const mayBeInGroup = /^(consume|kafka-console-consumer)$/.test(commandWord ?? '')
  let hasLostOutput = false
  for (const stream of [process.stdout, process.stderr]) {
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (mayBeInGroup && stream === process.stdout) {
        if (error.code !== 'EPIPE') warnOfLostOutput(error)
        return interrupt.abort()
      }
      if (error.code !== 'EPIPE') {
        if (commandWord !== 'exec') throw error
        if (stream === process.stdout) warnOfLostOutput(error)
      }
      if (!outlivesReader) process.exit(0)
      stream.emit('drain')
    })
  }

  // The first signal requests a clean shutdown, the second one exits immediately.
  for (const [signal, number] of [
    ['SIGINT', 2],
    ['SIGTERM', 15],
  ] as const) {
    process.on(signal, () => {
      if (interrupt.signal.aborted) process.exit(128 + number)
      interrupt.abort()
    })
  }

  // No top-level `await`, as the bundle is CommonJS. A command that never settles has not succeeded.
  process.exitCode = 1
  void load().then(async ({ main }) => {
    const code = await main(words, io)
    process.exitCode = code === 0 && hasLostOutput ? 1 : code
    if (exitsWhenDone)
      process.stdout.write('', () => process.stderr.write('', () => process.exit()))
  })

  /** For the output of `consume`, or of a command that `exec` passes on, such as to a full disk. */
  function warnOfLostOutput(error: Error): void {
    if (hasLostOutput) return
    hasLostOutput = true
    // The command may have ended already.
    process.exitCode ||= 1
    const message = `stdout is incomplete: ${error.message}`
    const isJson = words.slice(0, words.indexOf('--')).includes('--json')
    process.stderr.write(
      `${isJson ? JSON.stringify({ warning: { message } }) : `warning: ${message}`}\n`,
    )
  }
}
