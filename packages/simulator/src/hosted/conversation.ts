// The protocol between a simulation and a program in its own thread. Only one of them runs at a time, so that the
// program's response to an event is as deterministic as a function's:
//
//   an event ──▶ the program runs until it has nothing left to do ──▶ its requests
import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads'

/** The events that a program receives. It has assigned the numbers of timers and sockets itself. */
export type ProgramEvent =
  | { readonly type: 'rang'; readonly timer: number }
  | { readonly type: 'connected'; readonly socket: number }
  | { readonly type: 'refused'; readonly socket: number; readonly code: string }
  | { readonly type: 'received'; readonly socket: number; readonly bytes: Uint8Array }
  /** The socket's buffers are full; `drained` follows when they are not. */
  | { readonly type: 'filled'; readonly socket: number }
  | { readonly type: 'drained'; readonly socket: number }
  | { readonly type: 'closed'; readonly socket: number; readonly code: string | undefined }
  /** Programs without an end of their own should finish now. */
  | { readonly type: 'held' }

/** An event and its time, which stands still while the program responds. */
export interface Moment {
  readonly nowMs: number
  /** Wall-clock time. */
  readonly timestamp: number
  readonly event: ProgramEvent
}

/** The requests of a program to the simulation. */
export type ProgramRequest =
  | { readonly type: 'startTimer'; readonly timer: number; readonly afterMs: number }
  | { readonly type: 'cancelTimer'; readonly timer: number }
  | {
      readonly type: 'connect'
      readonly socket: number
      readonly host: string
      readonly port: number
    }
  | { readonly type: 'write'; readonly socket: number; readonly bytes: Uint8Array }
  | { readonly type: 'pause' | 'resume' | 'end' | 'destroy'; readonly socket: number }
  /** The default function of a module has returned. */
  | { readonly type: 'returned' }
  | {
      readonly type: 'exited'
      readonly failure: string | undefined
      readonly output: readonly string[]
    }

/** The shared parts of both ends. */
export interface Line {
  readonly port: MessagePort
  /** A single number: whose turn it is. */
  readonly turn: Int32Array
}

const SIMULATION = 0
const PROGRAM = 1

/** The first turn is the program's, once it has started. */
export function newTurn(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)).fill(PROGRAM)
}

/** A program that has used this much CPU during a wait is neither dead nor blocked. */
const PROGRESS_MS = 100
const WAIT_MS_MIN = 5_000

/**
 * The simulation's end: waits for the program. Undefined when it has not responded within this real time, or, as long
 * as a busy machine lets it work a little, within as much CPU time.
 */
export function heardFrom(
  { port, turn }: Line,
  realMsMax: number,
): readonly ProgramRequest[] | undefined {
  let usedMs = 0
  // A late notification of the previous turn may wake a thread that waits for the next one.
  while (Atomics.load(turn, 0) === PROGRAM) {
    // Most turns are short, and need no look at the CPU time.
    if (Atomics.wait(turn, 0, PROGRAM, PROGRESS_MS) !== 'timed-out') continue
    const before = process.cpuUsage()
    const waitMs = Math.max(WAIT_MS_MIN, realMsMax - usedMs)
    if (Atomics.wait(turn, 0, PROGRAM, waitMs) !== 'timed-out') continue
    const { user, system } = process.cpuUsage(before)
    const progressMs = (user + system) / 1000
    usedMs += progressMs
    if (progressMs < PROGRESS_MS || usedMs >= realMsMax) return undefined
  }
  return receiveMessageOnPort(port)?.message as readonly ProgramRequest[]
}

export function tellProgram({ port, turn }: Line, moment: Moment): void {
  port.postMessage(moment)
  Atomics.store(turn, 0, PROGRAM)
  Atomics.notify(turn, 0)
}

/** The program's end: sends its requests, and sleeps until the next event. */
export function askWorld({ port, turn }: Line, requests: readonly ProgramRequest[]): Moment {
  port.postMessage(requests)
  Atomics.store(turn, 0, SIMULATION)
  Atomics.notify(turn, 0)
  while (Atomics.load(turn, 0) === SIMULATION) Atomics.wait(turn, 0, SIMULATION)
  return receiveMessageOnPort(port)?.message as Moment
}
