// The simulation as the program sees it: requests go out, events come in, and the time is that of the last event.
// Everything virtual in this thread is based on it.
import type { Moment, ProgramEvent, ProgramRequest } from '../conversation.ts'

/** The receiver of events for one socket. */
export interface SocketOwner {
  receive(event: Extract<ProgramEvent, { readonly socket: number }>): void
}

/** One per program thread. */
export class OutsideWorld {
  nowMs: number
  timestamp: number
  readonly #timers = new Map<number, () => void>()
  readonly #sockets = new Map<number, SocketOwner>()
  /** Timers that do not keep the program running. */
  readonly #unreferenced = new Set<number>()
  readonly #held = new AbortController()
  #requests: ProgramRequest[] = []
  #numbers = 0

  constructor({ nowMs, timestamp }: Pick<Moment, 'nowMs' | 'timestamp'>) {
    this.nowMs = nowMs
    this.timestamp = timestamp
  }

  /** Aborted when the program should finish. */
  get signal(): AbortSignal {
    return this.#held.signal
  }

  /** Nothing is left that would keep a process of Node running. */
  get isIdle(): boolean {
    return this.#sockets.size === 0 && this.#timers.size === this.#unreferenced.size
  }

  setReferenced(timer: number, isReferenced: boolean): void {
    if (isReferenced) this.#unreferenced.delete(timer)
    else if (this.#timers.has(timer)) this.#unreferenced.add(timer)
  }

  request(request: ProgramRequest): void {
    this.#requests.push(request)
  }

  /** Takes all requests since the last call. */
  takeRequests(): readonly ProgramRequest[] {
    const requests = this.#requests
    this.#requests = []
    return requests
  }

  /** Calls `due` once; `cancelTimer` takes the returned number. */
  startTimer(afterMs: number, due: () => void): number {
    const timer = ++this.#numbers
    this.#timers.set(timer, due)
    this.request({ type: 'startTimer', timer, afterMs })
    return timer
  }

  cancelTimer(timer: number): void {
    this.#unreferenced.delete(timer)
    if (this.#timers.delete(timer)) this.request({ type: 'cancelTimer', timer })
  }

  connect(host: string, port: number, owner: SocketOwner): number {
    const socket = ++this.#numbers
    this.#sockets.set(socket, owner)
    this.request({ type: 'connect', socket, host, port })
    return socket
  }

  /** Stops the events of that socket. */
  leave(socket: number): void {
    this.#sockets.delete(socket)
  }

  receive({ nowMs, timestamp, event }: Moment): void {
    this.nowMs = nowMs
    this.timestamp = timestamp
    if (event.type === 'held') return this.#held.abort()
    if (event.type !== 'rang') return this.#sockets.get(event.socket)?.receive(event)
    const due = this.#timers.get(event.timer)
    this.#timers.delete(event.timer)
    this.#unreferenced.delete(event.timer)
    due?.()
  }
}
