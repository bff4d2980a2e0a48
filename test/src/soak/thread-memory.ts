// What each thread of this process holds after a full garbage collection. Without one, garbage hides megabytes.
import { execFileSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { fileURLToPath } from 'node:url'
import { setFlagsFromString, writeHeapSnapshot } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { BroadcastChannel, threadId } from 'node:worker_threads'
import { eventually } from '@actorlog/assert/eventually'

const CHANNEL = 'actorlog-soak'
const ANSWER_MS_MAX = 120_000
const SNAPSHOT_SIZE = fileURLToPath(new URL('./snapshot-size-main.ts', import.meta.url))

/** The memory of one thread. */
export interface ThreadMemory {
  readonly threadId: number
  /** Without compiled code and its metadata, which grows for as long as V8 finds something to optimize. */
  readonly heapBytes: number
  readonly externalBytes: number
}

type Message =
  | { readonly type: 'started'; readonly threadId: number }
  | { readonly type: 'measure' }
  | { readonly type: 'measured'; readonly memory: ThreadMemory; readonly isPlanted: boolean }

setFlagsFromString('--expose-gc')
const collect: () => void = runInNewContext('gc')

/** Makes this worker answer `Threads`. `isPlanted` tells whether every wanted edit has been made. */
export function serveMemory(isPlanted: () => boolean): void {
  const channel = open((message) => {
    if (message.type !== 'measure') return
    const memory = measure()
    channel.postMessage({ type: 'measured', memory, isPlanted: isPlanted() } satisfies Message)
  })
  channel.postMessage({ type: 'started', threadId } satisfies Message)
}

/** The main thread, and the workers that start after this is made. */
export class Threads {
  readonly #started = new Set<number>()
  readonly #answers: Extract<Message, { type: 'measured' }>[] = []
  readonly #channel = open((message) => {
    if (message.type === 'started') this.#started.add(message.threadId)
    if (message.type === 'measured') this.#answers.push(message)
  })

  /** Rejects if a thread has ended: its successor would begin with an empty heap. */
  async measure(): Promise<ThreadMemory[]> {
    const asked = this.#started.size
    this.#channel.postMessage({ type: 'measure' } satisfies Message)
    await eventually(() => this.#answers.length >= asked, {
      what: 'every thread answers',
      timeoutMs: ANSWER_MS_MAX,
    })
    const answers = this.#answers.splice(0)
    if (answers.some(({ isPlanted }) => !isPlanted))
      throw new Error('the file of the planted leak was not loaded')
    const all = [measure(), ...answers.map(({ memory }) => memory)]
    return all.sort((a, b) => a.threadId - b.threadId)
  }

  [Symbol.dispose](): void {
    this.#channel.close()
  }
}

function open(receive: (message: Message) => void): BroadcastChannel {
  const channel = new BroadcastChannel(CHANNEL)
  channel.onmessage = ({ data }) => receive(data)
  channel.unref()
  return channel
}

function measure(): ThreadMemory {
  // The buffers that one collection finds dead are only counted as free after the next.
  collect()
  collect()
  const externalBytes = process.memoryUsage().external
  return { threadId, heapBytes: dataBytes(), externalBytes }
}

/** V8's own statistics count much of what belongs to compiled code as data. */
function dataBytes(): number {
  const file = writeHeapSnapshot(join(tmpdir(), `actorlog-soak-${process.pid}-${threadId}.json`))
  try {
    return Number(execFileSync(process.execPath, [SNAPSHOT_SIZE, file], { encoding: 'utf8' }))
  } finally {
    rmSync(file)
  }
}
