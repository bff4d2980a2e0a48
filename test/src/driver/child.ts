// A process that can be killed, and whose functions its parent calls.
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import process from 'node:process'
import { eventually } from '@actorlog/assert/eventually'
import { atExit } from './cleanup.ts'

const ANSWER_MS_MAX = 180_000

/** The parent's side. The program at `file` calls `serve`. */
export class Child {
  readonly process: ChildProcess
  readonly #answers = new Map<number, unknown>()
  #calls = 0

  constructor(file: string | URL, options: object, env: NodeJS.ProcessEnv = {}) {
    const settings = { env: { ...process.env, ...env }, serialization: 'advanced' } as const
    this.process = fork(file, [JSON.stringify(options)], settings)
    this.process.on('message', ({ call, answer }: { call?: number; answer: unknown }) => {
      if (call !== undefined) this.#answers.set(call, answer)
    })
    atExit(() => this.process.kill('SIGKILL'))
  }

  /** A function that throws ends its process, and so this call. */
  async call<Answer>(name: string, ...args: unknown[]): Promise<Answer> {
    const call = this.#calls++
    this.process.send({ call, name, args })
    const isOver = () => this.#answers.has(call) || !this.process.connected
    await eventually(isOver, { what: `a process answers '${name}'`, timeoutMs: ANSWER_MS_MAX })
    const answer = this.#answers.get(call)
    if (!this.#answers.delete(call)) throw new Error(`a process has ended during '${name}'`)
    return answer as Answer
  }

  /** Sends the signal at once. After SIGTERM the status must be 0. */
  async end(signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    if (!this.process.kill(signal)) throw new Error(`a process has ended before its ${signal}`)
    const [status, by] = await once(this.process, 'exit')
    if (signal === 'SIGTERM' && status !== 0)
      throw new Error(`a process has ended with ${status ?? by}`)
  }
}

/** The child's side. `start` gets the parent's options, and resolves with the functions. */
export function serve<Options>(start: (options: Options) => Promise<object>): void {
  const started = start(JSON.parse(process.argv[2] ?? ''))
  process.on('disconnect', () => process.exit(1))
  process.on('message', async (message: { call: number; name: string; args: unknown[] }) => {
    const answer = await Reflect.get(await started, message.name)(...message.args)
    process.send?.({ call: message.call, answer })
  })
}
