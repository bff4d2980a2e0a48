// The shop's services behind HTTP. They note every request, and answer as the order's plan says.
import { once } from 'node:events'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'

const LATENCY_MS = 40

export class Mock {
  /** In the order of their arrival. Those that were answered with success have `isDone`. */
  calls = []
  /** The calls whose answers are kept back. */
  delayed = []
  #released = Promise.resolve()
  #planOf
  #onCharge

  constructor(planOf, onCharge) {
    this.#planOf = planOf
    this.#onCharge = onCharge
  }

  async listen() {
    const server = createServer((request, response) => {
      // A process that is killed leaves its request unfinished.
      this.#answer(request, response).catch(() => response.destroy())
    })
    // Or a connection could be closed just as a step uses it.
    server.keepAliveTimeout = 0
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return `http://127.0.0.1:${server.address().port}/`
  }

  /** Keeps all answers back until the returned function is called. */
  delay() {
    let release
    this.delayed = []
    this.#released = new Promise((resolve) => {
      release = resolve
    })
    return release
  }

  async #answer(request, response) {
    const call = await json(request)
    const { action, id, key } = call
    const plan = this.#planOf(id)
    const isFirst = !this.calls.some((it) => it.key === key)
    this.calls.push(call)
    if (action === 'charge' && isFirst) this.#onCharge(id)
    // Only the step's signal ends this request.
    if (action === 'charge' && plan === 'cancelled in a step') return
    this.delayed.push(call)
    await this.#released
    await setTimeout(LATENCY_MS)
    if (action === 'charge' && plan === 'declined') return response.writeHead(402).end('declined')
    if (isFirst && plan.startsWith('flaky')) return response.writeHead(503).end('unavailable')
    call.isDone = true
    response.end(`${action} ${id}`)
  }
}
