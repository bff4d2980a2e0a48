// The least that one replicated write costs on three Node threads: read a socket, write a file, wake two followers,
// wait for their writes, answer. It parses nothing, and gives each read the same Produce response. It ends with its
// parent.
import { once } from 'node:events'
import { openSync, writeSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import process from 'node:process'
import { isMainThread, Worker, workerData } from 'node:worker_threads'
import { encodeResponse } from '@actorlog/protocol'
import { produceApi } from '@actorlog/protocol/client'
import { plainBatch } from './batches.ts'
import { PRODUCE_VERSION } from './loads.ts'

/** Each thread waits on a word in a cache line of its own. The leader's is at 0, and counts the followers' writes. */
const FOLLOWER_WORDS = [32, 64]
const batch = plainBatch(1)

interface Follower {
  readonly words: Int32Array
  readonly word: number
  readonly folder: string
}

async function lead(folder: string): Promise<void> {
  const words = new Int32Array(new SharedArrayBuffer(1024))
  for (const word of FOLLOWER_WORDS)
    new Worker(new URL(import.meta.url), { workerData: { words, word, folder } satisfies Follower })
  const file = openSync(join(folder, 'floor-0'), 'w')
  const fields = { apiVersion: PRODUCE_VERSION, correlationId: 0 }
  const response = Buffer.concat(encodeResponse(produceApi, fields, { responses: [] }))
  let writes = 0
  const server = createServer({ noDelay: true }, (socket) => {
    socket.on('data', async () => {
      writeSync(file, batch)
      writes++
      for (const word of FOLLOWER_WORDS) {
        Atomics.store(words, word, writes)
        Atomics.notify(words, word)
      }
      for (let done = Atomics.load(words, 0); done < FOLLOWER_WORDS.length * writes;) {
        await Atomics.waitAsync(words, 0, done).value
        done = Atomics.load(words, 0)
      }
      socket.write(response)
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  process.on('disconnect', () => process.exit())
  process.send?.(server.address())
}

async function follow({ words, word, folder }: Follower): Promise<never> {
  const file = openSync(join(folder, `floor-${word}`), 'w')
  // `waitAsync` alone does not keep a thread alive.
  setInterval(() => {}, 2 ** 30)
  for (let seen = 0; ; seen++) {
    await Atomics.waitAsync(words, word, seen).value
    writeSync(file, batch)
    Atomics.add(words, 0, 1)
    Atomics.notify(words, 0)
  }
}

await (isMainThread ? lead(process.argv[2] ?? '') : follow(workerData))
