// The process of a CrashReporter. Its input ends when its parent does, and it then prints the last line of that input.
import { createInterface } from 'node:readline'

let last = ''
createInterface({ input: process.stdin })
  .on('line', (line) => {
    last = line
  })
  .on('close', () => {
    if (last !== '') process.stderr.write(`${last}\n`)
  })
