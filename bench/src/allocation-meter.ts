// The bytes that all threads of other Node processes allocate on V8's heap. Node has no such counter, so each thread is
// asked: see allocation-thread.ts.
import { once } from 'node:events'
import { createServer, type Server, type Socket } from 'node:net'
import { env } from 'node:process'
import { createInterface } from 'node:readline'

interface Answer {
  readonly pid: number
  readonly bytes: number
}

/** Measures the processes that this one starts after it. */
export class AllocationMeter implements Disposable {
  readonly #threads = new Map<Socket, AsyncIterator<string>>()
  readonly #server: Server = createServer((socket) => {
    this.#threads.set(socket, createInterface({ input: socket })[Symbol.asyncIterator]())
    socket.on('close', () => this.#threads.delete(socket))
  })

  static async listen(path: string): Promise<AllocationMeter> {
    const meter = new AllocationMeter()
    await once(meter.#server.listen(path), 'listening')
    const preload = new URL('allocation-thread.js', import.meta.url)
    env['NODE_OPTIONS'] = `${env['NODE_OPTIONS'] ?? ''} --import ${preload}`
    env['ALLOCATION_METER'] = path
    return meter
  }

  /** Resolves to the function that ends the measurement, and gives the bytes of these processes. */
  async begin(pids: readonly number[]): Promise<() => Promise<number>> {
    const threads = [...this.#threads]
    const askAll = (): Promise<Answer[]> => Promise.all(threads.map(ask))
    await askAll()
    return async () =>
      (await askAll()).reduce((sum, { pid, bytes }) => sum + (pids.includes(pid) ? bytes : 0), 0)
  }

  [Symbol.dispose](): void {
    this.#server.close()
  }
}

async function ask([socket, lines]: readonly [Socket, AsyncIterator<string>]): Promise<Answer> {
  socket.write('.')
  const line = await lines.next()
  if (line.done === true) throw new Error('a thread has ended while its allocations were counted')
  const [pid = Number.NaN, bytes = Number.NaN] = line.value.split(' ').map(Number)
  return { pid, bytes }
}
