// The requests that the `http` workloads have sent to the application, and what it answered.

const UNANSWERED_MAX = 10_000
const UNKNOWN_MAX = 400_000

/** `refused`: no connection was made, so the application cannot have the request. */
export type HttpOutcome =
  | { readonly type: 'response'; readonly status: number; readonly body: string }
  | { readonly type: 'unanswered' | 'refused'; readonly why: string }

/** One request, and the status of its response. */
export interface HttpExchange {
  /** The position of its workload among those of the kind `http`. */
  readonly workload: number
  readonly id: string
  /** `POST /orders`. */
  readonly line: string
  readonly body?: string | undefined
  readonly atMs: number
  /** Undefined where several instances share an address. */
  readonly instance: number | undefined
  readonly status: number
  readonly endMs: number
}

/** Keeps the accepted requests, and counts the others. */
export class HttpLedger {
  /** Those with a 2xx response, in the order of the responses. */
  readonly accepted: HttpExchange[] = []
  readonly counts: Record<'rejected' | 'unanswered' | 'refused' | 'omitted', number> = {
    rejected: 0,
    unanswered: 0,
    refused: 0,
    omitted: 0,
  }
  /** The ids of the requests that the application had, and never answered. */
  readonly unanswered: Set<string> = new Set()
  /** The requests that may have had their effect or not: without a response, or with a status of 500 or more. */
  readonly unknown: Omit<HttpExchange, 'status'>[] = []
  /** The rejected ones whose status is below 500. */
  clientErrors = 0
  /** By workload: what became of the last request that was not accepted, as a clause. */
  readonly lastFailures: Map<number, string> = new Map()

  add(request: Omit<HttpExchange, 'status'>, outcome: HttpOutcome): void {
    if (outcome.type === 'response' && outcome.status >= 200 && outcome.status < 300)
      return void this.accepted.push({ ...request, status: outcome.status })
    this.counts[outcome.type === 'response' ? 'rejected' : outcome.type] += 1
    if (outcome.type === 'unanswered' && this.unanswered.size < UNANSWERED_MAX)
      this.unanswered.add(request.id)
    if (outcome.type === 'response' && outcome.status < 500) this.clientErrors += 1
    else if (outcome.type !== 'refused' && this.unknown.length < UNKNOWN_MAX)
      this.unknown.push(request)
    const result =
      outcome.type === 'response'
        ? `was answered with ${outcome.status} ${outcome.body}`.trimEnd()
        : `got no response: ${outcome.why}`
    this.lastFailures.set(request.workload, `${request.line} ${result}`)
  }
}
