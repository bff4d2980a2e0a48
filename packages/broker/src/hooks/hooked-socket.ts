// A client's connection with hooks for its bytes and its requests. While no fault is armed, bytes go straight into the
// broker's memory, and only the ends of frames are followed, so that a fault can begin on a connection in use.
//
//   with faults:   socket ─▶ FaultedStream ─▶ CallSocket ─▶ broker ─▶ CallSocket ─▶ FaultedStream ─▶ socket

import type { CallFate } from '@actorlog/fault-effects'
import { CallSocket, joined } from '@actorlog/fault-effects'
import {
  type Peer,
  type Receiver,
  type Socket,
  type SocketEvents,
  type SocketPart,
  writeCopies,
  writeParts,
} from '@actorlog/io-interfaces'
import { FaultedStream } from './faulted-stream.ts'
import { FLAGS, type HookContext } from './protocol.ts'

const SIZE_BYTES = 4
const READ_BYTES = 64 * 1024
/** With more delayed bytes than this, the client's socket is not read. */
const INBOUND_BYTES_MAX = 1024 * 1024
const NO_BYTES = new Uint8Array(0)

interface Inbound {
  readonly memory: Uint8Array
  readonly stream: FaultedStream
  readonly calls: CallSocket
}

/** One accepted connection. */
export class HookedSocket implements Socket, Receiver {
  readonly #socket: Socket
  readonly #context: HookContext
  readonly #flags: Int32Array
  readonly #connection: number
  readonly #gone: () => void
  #broker: { readonly receiver: Receiver; readonly events: SocketEvents } | undefined
  #inbound: Inbound | undefined
  #outbound: FaultedStream | undefined
  /** The memory that the next bytes arrive in. */
  #memory: Uint8Array = NO_BYTES
  /** What is missing of the current frame, and how much of its size field has arrived. */
  #frameBytesLeft = 0
  #sizeBytes = 0
  #hasReceived = false
  #isPaused = false
  #hasMetFault = false
  /** Bytes that the broker wrote through a fault, behind bytes of its own memory that are still pending. */
  #divertedBytes = 0

  constructor(socket: Socket, context: HookContext, connection: number, gone: () => void) {
    this.#socket = socket
    this.#context = context
    this.#flags = context.flags
    this.#connection = connection
    this.#gone = gone
  }

  get remote(): Peer {
    return this.#socket.remote
  }

  get pendingBytes(): number {
    const pending = this.#socket.pendingBytes
    if (pending === 0) this.#divertedBytes = 0
    return pending + this.#divertedBytes + (this.#outbound?.bytes ?? 0)
  }

  /** While connections are refused or delayed, a client that has closed this one cannot come back in time. */
  get hasMetFault(): boolean {
    return this.#hasMetFault || this.#flags[FLAGS.attempts] !== 0
  }

  start(receiver: Receiver, events: SocketEvents): void {
    this.#broker = { receiver, events }
    this.#socket.start(this, {
      drained: () => this.#drained(),
      ...(events.ended && { ended: () => this.#ended() }),
      closed: (code) => {
        this.#inbound?.calls.closed(code)
        if (this.#inbound === undefined) events.closed(code)
        this.#forget()
      },
    })
  }

  write(parts: readonly Uint8Array[]): void {
    if (this.#writesThrough()) {
      this.#socket.write(parts)
      return
    }
    const bytes = joined(parts)
    if (this.#socket.pendingBytes > 0) this.#divertedBytes += bytes.length
    if (this.#inbound === undefined) this.#send(bytes)
    else this.#inbound.calls.write([bytes])
  }

  writeRegions(parts: readonly SocketPart[]): void {
    if (this.#writesThrough()) writeParts(this.#socket, parts)
    else writeCopies(this, parts)
  }

  get regionBytesMin(): number | undefined {
    return this.#writesThrough() ? this.#socket.regionBytesMin : undefined
  }

  pause(): void {
    this.#isPaused = true
    if (this.#inbound === undefined) this.#socket.pause()
    else this.#inbound.calls.pause()
  }

  resume(): void {
    this.#isPaused = false
    if (this.#inbound === undefined) this.#socket.resume()
    else this.#inbound.calls.resume()
  }

  end(): void {
    if (this.#inbound === undefined) this.#send(NO_BYTES)
    else this.#inbound.calls.end()
  }

  destroy(): void {
    this.#forget()
    this.#socket.destroy()
  }

  /** Asks again about bytes that are being held. */
  release(): void {
    this.#inbound?.stream.release()
    this.#outbound?.release()
  }

  buffer(): Uint8Array {
    const inbound = this.#inbound
    if (inbound !== undefined) {
      const isNeeded = this.#isArmed() || !inbound.stream.isIdle || !inbound.calls.isIdle
      if (isNeeded || this.#frameBytesLeft > 0) this.#memory = inbound.memory
      else this.#inbound = undefined
    }
    if (this.#inbound === undefined) this.#memory = this.#broker?.receiver.buffer() ?? NO_BYTES
    return this.#memory
  }

  received(length: number): void {
    if (this.#inbound === undefined && (!this.#isArmed() || this.#sizeBytes > 0)) {
      this.#follow(length)
      this.#broker?.receiver.received(length)
      return
    }
    const bytes = new Uint8Array(this.#memory.subarray(0, length))
    this.#inbound ??= this.#divert()
    this.#inbound.stream.add(bytes)
  }

  #writesThrough(): boolean {
    return this.#inbound === undefined && !this.#faultsOutbound()
  }

  #isArmed(): boolean {
    return this.#flags[FLAGS.segments] !== 0 || this.#flags[FLAGS.calls] !== 0
  }

  #follow(length: number): void {
    this.#hasReceived = true
    for (let at = 0; at < length;) {
      if (this.#sizeBytes === 0 && this.#frameBytesLeft > 0) {
        const taken = Math.min(this.#frameBytesLeft, length - at)
        this.#frameBytesLeft -= taken
        at += taken
      } else {
        this.#frameBytesLeft = this.#frameBytesLeft * 256 + (this.#memory[at++] ?? 0)
        this.#sizeBytes = (this.#sizeBytes + 1) % SIZE_BYTES
      }
    }
  }

  #divert(): Inbound {
    const socket = this.#socket
    let isFull = false
    const regulate = (): void =>
      isFull || stream.bytes > INBOUND_BYTES_MAX ? socket.pause() : socket.resume()
    const setFull = (is: boolean): void => {
      isFull = is
      regulate()
    }
    const calls = new CallSocket({
      socket: {
        remote: socket.remote,
        pendingBytes: 0,
        start: () => {},
        write: (parts) => {
          const bytes = joined(parts)
          if (bytes.length > 0) this.#send(bytes)
        },
        pause: () => setFull(true),
        resume: () => setFull(false),
        end: () => this.#send(NO_BYTES),
        destroy: () => this.destroy(),
      },
      fateOf: (_asked, frame) => this.#fateOf(frame),
      later: this.#context.later,
      isMidway: this.#hasReceived,
    })
    this.#hasReceived = true
    const stream = this.#stream(true, regulate, (bytes) => {
      if (bytes.length > 0) this.#toCalls(calls, bytes)
      // A connection that will never be answered has nothing to wait for.
      else if (calls.isMute) this.destroy()
      else calls.ended()
    })
    if (this.#broker !== undefined) calls.start(this.#broker.receiver, this.#broker.events)
    if (this.#isPaused) calls.pause()
    return { memory: new Uint8Array(READ_BYTES), stream, calls }
  }

  #toCalls(calls: CallSocket, bytes: Uint8Array): void {
    // The broker has the beginning of this frame already.
    let at = Math.min(this.#frameBytesLeft, bytes.length)
    this.#frameBytesLeft -= at
    if (at > 0) calls.passOn(bytes.subarray(0, at))
    while (at < bytes.length) {
      const target = calls.buffer()
      const part = bytes.subarray(at, at + target.length)
      target.set(part)
      at += part.length
      calls.received(part.length)
    }
  }

  #fateOf(frame: Uint8Array): CallFate | undefined {
    if (this.#flags[FLAGS.calls] === 0) return undefined
    const { ask } = this.#context
    // A view would be cloned with all the memory behind it.
    const fate = ask('call', new Uint8Array(frame))
    if (fate !== undefined) this.#hasMetFault = true
    if (fate === undefined || !('change' in fate)) return fate
    const change = (value: unknown): unknown =>
      ask('change', { change: fate.change, value }) ?? value
    if (fate.type === 'alter') return { type: 'alter', change }
    return { type: 'reframe', change: (whole) => change(whole) as Uint8Array }
  }

  #faultsOutbound(): boolean {
    return this.#flags[FLAGS.segments] !== 0 || this.#outbound?.isIdle === false
  }

  /** No bytes: the end of the stream. */
  #send(bytes: Uint8Array): void {
    const deliver = (due: Uint8Array): void =>
      due.length === 0 ? this.#socket.end() : this.#socket.write([due])
    if (!this.#faultsOutbound()) {
      deliver(bytes)
      return
    }
    const moved = (): void => this.#context.later(0, () => this.#drained())
    this.#outbound ??= this.#stream(false, moved, deliver)
    this.#outbound.add(bytes)
  }

  #stream(
    isInbound: boolean,
    moved: () => void,
    deliver: (bytes: Uint8Array) => void,
  ): FaultedStream {
    const { ask, later, isHealed } = this.#context
    const connection = this.#connection
    return new FaultedStream({
      fateOf: (bytes, position) => {
        if (this.#flags[FLAGS.segments] === 0) return undefined
        const fate = ask('segment', { connection, isInbound, position, bytes })
        if (fate !== undefined) this.#hasMetFault = true
        return fate
      },
      deliver,
      moved,
      reset: () => this.destroy(),
      later,
      isHealed,
    })
  }

  #drained(): void {
    if (this.pendingBytes === 0) this.#broker?.events.drained()
  }

  #ended(): void {
    if (this.#inbound === undefined) this.#broker?.events.ended?.()
    else this.#inbound.stream.add(NO_BYTES)
  }

  #forget(): void {
    this.#inbound?.stream.close()
    this.#outbound?.close()
    this.#gone()
  }
}
