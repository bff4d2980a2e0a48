// The simulation's side of one program: starts its thread, performs its requests through a client's network and timers,
// and passes events on. Lives on the simulation's thread, which stands still while the program runs.

import { MessageChannel, Worker } from 'node:worker_threads'
import type { ClientDoors } from '@actorlog/client'
import type { Socket } from '@actorlog/io-interfaces'
import {
  breakpointAllowanceMs,
  threadLimits,
  threadOptions,
} from '@actorlog/io-node/thread-options'
import {
  heardFrom,
  type Line,
  newTurn,
  type ProgramEvent,
  type ProgramRequest,
  tellProgram,
} from './conversation.ts'
import type { ProgramOptions } from './inside/program-context.ts'

const ENTRY = new URL('./inside/program-main.ts', import.meta.url)
/** For one response, including loading. After this, the program must be in an endless loop. */
const REAL_MS_MAX = 30_000
const RECEIVED_BYTES_MAX = 65_536

interface OpenSocket {
  readonly socket: Socket
  isFilled: boolean
}

/** How a program has ended. */
export interface ProgramEnd {
  /** Undefined if it had nothing left to do, or exited with code 0. */
  readonly failure: string | undefined
  readonly output: readonly string[]
}

/** A running program. */
export class ProgramThread {
  hasReturned = false
  readonly #onEnd: (end: ProgramEnd) => void
  readonly #doors: ClientDoors
  readonly #line: Line
  readonly #worker: Worker
  readonly #realMsMax = Math.max(REAL_MS_MAX, breakpointAllowanceMs())
  readonly #sockets = new Map<number, OpenSocket>()
  readonly #timers = new Map<number, () => void>()
  /** Events that came while the program was running. */
  readonly #later: ProgramEvent[] = []
  #isSpeaking = false
  #isOver = false
  #hasExited = false

  constructor(
    doors: ClientDoors,
    options: Omit<ProgramOptions, 'seed' | 'nowMs' | 'timestamp'>,
    onEnd: (end: ProgramEnd) => void,
  ) {
    this.#onEnd = onEnd
    this.#doors = doors
    const { port1, port2 } = new MessageChannel()
    this.#line = { port: port1, turn: newTurn() }
    const { clock, random } = doors
    const seed = Buffer.from(random.bytes(16)).toString('hex')
    this.#worker = new Worker(ENTRY, {
      workerData: {
        line: { port: port2, turn: this.#line.turn },
        options: { ...options, seed, nowMs: clock.now(), timestamp: clock.timestamp() },
      },
      transferList: [port2],
      resourceLimits: threadLimits(),
      ...threadOptions(),
    })
    // Crashes are noticed by the missing response, but an error without a listener would end the process.
    this.#worker.on('error', () => {})
    this.#worker.unref()
    this.#listen()
  }

  deliver(event: ProgramEvent): void {
    this.#later.push(event)
    if (this.#isSpeaking) return
    for (let next = this.#later.shift(); next !== undefined; next = this.#later.shift()) {
      if (this.#isOver) continue
      const { clock } = this.#doors
      const moment = { nowMs: clock.now(), timestamp: clock.timestamp(), event: next }
      tellProgram(this.#line, moment)
      this.#listen()
    }
  }

  close(): void {
    this.#isOver = true
    for (const cancel of this.#timers.values()) cancel()
    for (const { socket } of this.#sockets.values()) {
      // The kernel still sends what a process has written before its exit.
      if (this.#hasExited) socket.end()
      else socket.destroy()
    }
    this.#timers.clear()
    this.#sockets.clear()
    this.#line.port.close()
    void this.#worker.terminate()
  }

  #listen(): void {
    this.#isSpeaking = true
    const requests = heardFrom(this.#line, this.#realMsMax)
    if (requests === undefined) this.#ended(`it was busy for ${this.#realMsMax / 1000} s, or died`)
    for (const request of requests ?? []) this.#perform(request)
    this.#isSpeaking = false
  }

  #ended(failure: string | undefined, output: readonly string[] = []): void {
    if (this.#isOver) return
    this.#isOver = this.#hasExited = true
    this.#onEnd({ failure, output })
  }

  #perform(request: ProgramRequest): void {
    switch (request.type) {
      case 'startTimer': {
        const { timer } = request
        const rang = (): void => {
          this.#timers.delete(timer)
          this.deliver({ type: 'rang', timer })
        }
        this.#timers.set(timer, this.#doors.timer(request.afterMs, rang))
        return
      }
      case 'cancelTimer':
        this.#timers.get(request.timer)?.()
        this.#timers.delete(request.timer)
        return
      case 'connect':
        return this.#connect(request)
      case 'write':
        return this.#write(request)
      case 'returned':
        this.hasReturned = true
        return
      case 'exited':
        return this.#ended(request.failure, request.output)
      default:
        this.#sockets.get(request.socket)?.socket[request.type]()
    }
  }

  #connect({ socket: number, host, port }: Extract<ProgramRequest, { type: 'connect' }>): void {
    this.#doors.sockets.connect(
      { host, port },
      {
        failed: (code) => this.deliver({ type: 'refused', socket: number, code }),
        connected: (socket) => {
          this.#sockets.set(number, { socket, isFilled: false })
          this.#start(number, socket)
          this.deliver({ type: 'connected', socket: number })
        },
      },
    )
  }

  #start(number: number, socket: Socket): void {
    const memory = new Uint8Array(RECEIVED_BYTES_MAX)
    const receiver = {
      buffer: () => memory,
      received: (length: number) =>
        this.deliver({ type: 'received', socket: number, bytes: memory.slice(0, length) }),
    }
    socket.start(receiver, {
      drained: () => {
        const open = this.#sockets.get(number)
        if (open?.isFilled !== true) return
        open.isFilled = false
        this.deliver({ type: 'drained', socket: number })
      },
      closed: (code) => {
        if (this.#sockets.delete(number)) this.deliver({ type: 'closed', socket: number, code })
      },
    })
  }

  #write({ socket: number, bytes }: Extract<ProgramRequest, { type: 'write' }>): void {
    const open = this.#sockets.get(number)
    if (open === undefined) return
    open.socket.write([bytes])
    if (open.isFilled || open.socket.pendingBytes === 0) return
    open.isFilled = true
    this.deliver({ type: 'filled', socket: number })
  }
}
