// The `http` workloads of a run: sends their requests at their rates, whether the application is up or not, and enters
// each outcome in the ledger.

import { type HttpParams, PORT_PLACEHOLDER } from '@actorlog/chaos/plan'
import { servesOnly } from '../../facts/accepted.ts'
import { filled, RANDOM_MAX } from '../../facts/feed.ts'
import type { Policy } from '../../facts/policy.ts'
import type { HttpOutcome } from '../../tap/http-ledger.ts'
import type { RunnerContext } from '../runner/context.ts'
import type { Instances } from '../runner/instances.ts'

/** Faster workloads send several requests at a time. */
const TICK_MS = 20
/** While the application does not answer, requests are left out instead of opening more connections. */
const IN_FLIGHT_MAX = 256
/** As many as the history keeps of the records that were sent. */
const ACCEPTED_MAX = 400_000
/** An application that has answered so many requests with a 4xx, and none with a 2xx, is not merely starting. */
const REJECTED_MAX = 30

/** A request, ready to be sent. */
export interface HttpRequest {
  readonly method: string
  readonly url: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | undefined
  readonly timeoutMs: number
}

/** How a world reaches the application's web API. */
export interface HttpDoor {
  /** The port that the instances of a slot get for `{{port}}`. */
  portOf(slot: number): number | undefined
  /** Differs between runs: a store of the application may remember the ids of an earlier one. */
  uuid(): string
  timestamp(): number
  /** Never rejects. */
  send(request: HttpRequest): Promise<HttpOutcome>
}

/** All `http` workloads of one run. */
export class HttpRequests {
  /** The share of their rates that the application can work off. */
  share = 1
  readonly #context: RunnerContext
  readonly #instances: Instances
  readonly #policy: Policy
  #workloads: readonly HttpParams[] = []
  /** Counts over all workloads, so that their ids differ. */
  #made = 0
  #inFlight = 0
  #pauses = 0
  #isEnded = false

  constructor(context: RunnerContext, instances: Instances, policy: Policy) {
    this.#context = context
    this.#instances = instances
    this.#policy = policy
  }

  /** Whether the run has such a workload. */
  get isUsed(): boolean {
    return this.#workloads.length > 0
  }

  /** The requests of all workloads in a second, as they are written. */
  get rate(): number {
    return this.#workloads.reduce((sum, { rate }) => sum + rate, 0)
  }

  /** The requests that wait for their response. */
  get inFlight(): number {
    return this.#inFlight
  }

  /** Why the requests are not what the scenario says. */
  get problems(): readonly string[] {
    const isFull = this.#context.history.http.accepted.length >= ACCEPTED_MAX
    return isFull ? [`the http workloads stopped at ${ACCEPTED_MAX} requests; lower the rate`] : []
  }

  /** Sends until `end`. `first` is the first `{{n}}`. */
  async run(workloads: readonly HttpParams[], first = 1): Promise<void> {
    const { history, world, waits } = this.#context
    const { http } = world
    if (http === undefined) return
    this.#workloads = workloads
    this.#made = first - 1
    const sendAll = async (params: HttpParams, workload: number): Promise<void> => {
      const tickMs = Math.max(TICK_MS, 1000 / params.rate)
      let [due, turn] = [0, 0]
      while (!this.#isEnded && this.problems.length === 0) {
        if (this.#pauses === 0) due += this.share * Math.max(1, (params.rate * tickMs) / 1000)
        for (; due >= 1; due--)
          if (this.#inFlight < IN_FLIGHT_MAX) void this.#send(http, params, workload, turn++)
          else history.http.counts.omitted += 1
        if (!(await waits.sleep(tickMs))) return
      }
    }
    await Promise.all(workloads.map(sendAll))
  }

  /** No request becomes due by its rate until the result is called, once. */
  pause(): () => void {
    this.#pauses += 1
    return () => this.#pauses--
  }

  /** Sends so many requests of each workload at once. */
  burst(count: number): void {
    const { http } = this.#context.world
    for (const [workload, params] of this.#workloads.entries())
      for (let sent = 0; http && !this.#isEnded && sent < count; sent++)
        void this.#send(http, params, workload, this.#made)
  }

  /** Waits at most `ms` until each workload has had a 2xx response from now on; resolves to whether it has. */
  async awaitAccepted(ms: number): Promise<boolean> {
    const { history, waits } = this.#context
    const { accepted } = history.http
    const since = accepted.length
    const isServing = (): boolean =>
      new Set(accepted.slice(since).map(({ workload }) => workload)).size >= this.#workloads.length
    const isHopeless = (): boolean =>
      this.#instances.exit !== undefined ||
      (accepted.length === 0 && history.http.clientErrors >= REJECTED_MAX)
    if (this.isUsed) await waits.until(() => isServing() || isHopeless(), ms)
    return isServing()
  }

  /** Sends no more; resolves when each request has its outcome. */
  async end(): Promise<void> {
    this.#isEnded = true
    if (this.#inFlight > 0) await this.#context.waits.until(() => this.#inFlight === 0)
  }

  /**
   * A producer may try a refused send for longer than a request's timeout. Only the response shows whether the
   * application then swallows the error, so in the battery the timeout counts from the end of the refusal.
   */
  #refusalLeftMs(): number {
    const { history, world } = this.#context
    if (!this.#policy.hasTrials) return 0
    const last = history.events.findLast((event) => event.type === 'fault')
    return last?.kind === 'refusal' ? Math.max(0, last.atMs + (last.forMs ?? 0) - world.nowMs) : 0
  }

  async #send(http: HttpDoor, params: HttpParams, workload: number, turn: number): Promise<void> {
    const { history, world } = this.#context
    const slot = turn % this.#instances.slots
    const n = ++this.#made
    const random = 1 + world.random(`http/${n}`).below(RANDOM_MAX)
    const base = { n, random, uuid: http.uuid(), timestamp: http.timestamp() }
    const id = filled(params.id, base)
    const fill = (template: string): string => filled(template, { ...base, id })
    const port = http.portOf(slot)
    const url = filled(params.url, { ...base, id: encodeURIComponent(id), port: port ?? '' })
    const body = params.body && fill(params.body)
    const headers = Object.fromEntries([
      ...(/^\s*[{[]/.test(body ?? '') ? [['content-type', 'application/json']] : []),
      ...Object.entries(params.headers ?? {}).map(([name, it]) => [name.toLowerCase(), fill(it)]),
    ])
    const isKnown = this.#instances.slots === 1 || params.url.includes(PORT_PLACEHOLDER)
    const instance = isKnown ? this.#instances.lastIn(slot) : undefined
    const { method } = params
    const timeoutMs = params.timeout + this.#refusalLeftMs()
    const line = `${method} ${url.replace(/^http:\/\/[^/?]*\/?/, '/')}`
    const atMs = world.nowMs
    this.#inFlight += 1
    const outcome = await http.send({ method, url, headers, body, timeoutMs })
    this.#inFlight -= 1
    history.http.add({ workload, id, line, body, atMs, instance, endMs: world.nowMs }, outcome)
    if (servesOnly(history) && history.http.accepted.at(-1)?.id === id)
      this.#instances.worked(instance)
  }
}
