// The way of frames between two threads: a ring for each direction, and a MessagePort. What `write` has taken has left
// the thread, and reaches the other one even if this thread blocks or dies next.
//
// A batch crosses the ring. If the ring is full, the batch goes through the port, whose queue is bounded by the
// senders' windows; its number tells the reader where it belongs. A ring can carry only bytes, so each parcel goes
// ahead through the port, with an id.
import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads'
import { assert } from '@actorlog/assert'
import { messageOf } from '@actorlog/io-node/errors'
import { Consumer, createRing, Producer, Waker } from 'sharedarraybuffer-ringbuffer'
import type { Parcel } from '../values/format.ts'
import { discard, lostParcel, transferListOf } from '../values/packed.ts'
import { type BatchMemory, BatchReader, BatchWriter } from './batch.ts'
import type { Frame } from './frames.ts'

/** One start of a thread. */
export interface ThreadStart {
  readonly index: number
  readonly generation: number
  /** The state word on which it sleeps. */
  readonly word: Int32Array
  /** The memory of its `ThreadGate`, if a pool has the thread for itself. */
  readonly gate?: Int32Array | undefined
}

/** One start of a thread, as one other thread reaches it. */
export interface Route extends ThreadStart {
  readonly port: MessagePort
  readonly outgoing: SharedArrayBuffer
  readonly incoming: SharedArrayBuffer
  /** How many messages each thread has given to its port, by the thread's index. */
  readonly postCounts: Int32Array
}

type Posted =
  | { readonly batch: number; readonly buffer: ArrayBuffer; readonly sizeBytes: number }
  | { readonly id: number; readonly parcel: Parcel }

const RING_BYTES = 256 * 1024
/** A batch is read only when it is complete. */
const BATCH_BYTES = 24 * 1024
/**
 * What one `read` takes at most. The values from the port are in the heap from then on, so their handlers must get a
 * turn before there are many: the garbage collector would copy them all.
 */
const READ_POSTED_MAX = 16
const READ_RECORDS_MAX = 1024
const RECORDS_PER_POLL = 8

/** The routes to `one` and to `other`, each for the other thread to use. */
export function routesBetween(one: ThreadStart, other: ThreadStart): [Route, Route] {
  const { port1, port2 } = new MessageChannel()
  const toOne = createRing({ capacityBytes: RING_BYTES })
  const toOther = createRing({ capacityBytes: RING_BYTES })
  const postCounts = new Int32Array(
    new SharedArrayBuffer(4 * (Math.max(one.index, other.index) + 1)),
  )
  return [
    { ...one, port: port1, postCounts, outgoing: toOne, incoming: toOther },
    { ...other, port: port2, postCounts, outgoing: toOther, incoming: toOne },
  ]
}

/** One end of a route. */
export class FrameLink {
  readonly #route: Route
  readonly #self: number
  readonly #waker: Waker
  readonly #outgoing: Producer
  readonly #incoming: Consumer
  readonly #writer = new BatchWriter((parcel) => this.#postParcel(parcel))
  readonly #reader: BatchReader
  /** What has been taken from the port ahead of its turn. */
  readonly #parcels = new Map<number, Parcel>()
  readonly #batches = new Map<number, { buffer: ArrayBuffer; sizeBytes: number }>()
  #lastParcel = 0
  /** How many messages have been taken from the port. */
  #received = 0
  // The numbers of the next batches. They are the tags of the ring's records, and so wrap at 32 bits.
  #written = 0
  #read = 0

  /** `onFrame` is called while the link reads, for each frame in order. It must not read itself. */
  constructor(route: Route, self: number, onFrame: (frame: Frame) => void) {
    this.#route = route
    this.#self = self
    this.#waker = new Waker(route.word, self)
    this.#outgoing = new Producer(route.outgoing, { waker: this.#waker })
    this.#incoming = new Consumer(route.incoming)
    this.#reader = new BatchReader((id) => this.#takeParcel(id), onFrame)
  }

  write(frames: readonly Frame[]): void {
    for (const frame of frames) {
      this.#writer.add(frame)
      if (this.#writer.sizeBytes >= BATCH_BYTES) this.#writeBatch()
    }
    if (this.#writer.sizeBytes > 0) this.#writeBatch()
  }

  /** Passes on some of the frames that have been written. True if there may be more. */
  read(): boolean {
    const until = this.#received + READ_POSTED_MAX
    let records = 0
    let hasMore = true
    while (hasMore && this.#received < until && records < READ_RECORDS_MAX) {
      const count = this.#incoming.poll(this.#onRecord, RECORDS_PER_POLL)
      records += count
      hasMore = count === RECORDS_PER_POLL || this.#readPosted() || this.#receive()
    }
    this.#incoming.release()
    return hasMore
  }

  /** Passes on every frame that has been written. */
  readAll(): void {
    while (this.#receive());
    this.#incoming.poll(this.#onRecord, Number.POSITIVE_INFINITY)
    this.#incoming.release()
    while (this.#readPosted());
  }

  close(): void {
    for (const parcel of this.#parcels.values()) discard(parcel)
    this.#parcels.clear()
    this.#route.port.close()
  }

  #writeBatch(): void {
    const ring = this.#outgoing
    const sizeBytes = this.#writer.seal()
    const batch = this.#written
    this.#written = (batch + 1) | 0
    const offset = sizeBytes > ring.payloadBytesMax ? -1 : ring.claim(sizeBytes, batch)
    if (offset >= 0) {
      this.#writer.moveTo(ring, offset)
      ring.commit()
      return ring.publish()
    }
    const buffer = new ArrayBuffer(Math.ceil(sizeBytes / 8) * 8)
    this.#writer.moveTo(memoryOf(buffer), 0)
    Atomics.add(this.#route.postCounts, this.#self, 1)
    this.#route.port.postMessage({ batch, buffer, sizeBytes } satisfies Posted, [buffer])
    this.#waker.wake()
  }

  /** A parcel that cannot be posted costs only its own frame, whose value then says why. */
  #postParcel(parcel: Parcel): number {
    const id = ++this.#lastParcel
    Atomics.add(this.#route.postCounts, this.#self, 1)
    try {
      this.#route.port.postMessage({ id, parcel } satisfies Posted, transferListOf(parcel))
    } catch (error) {
      discard(parcel)
      const advice = parcel.transferred.length > 0 ? ' A port closes when its other end does.' : ''
      const lost = lostParcel(`The value could not leave its thread: ${messageOf(error)}.${advice}`)
      this.#route.port.postMessage({ id, parcel: lost } satisfies Posted)
    }
    return id
  }

  readonly #onRecord = (offset: number, sizeBytes: number, batch: number): void => {
    while (batch !== this.#read)
      assert(this.#readPosted() || this.#receive(), 'a batch is in the ring or in the port')
    this.#read = (batch + 1) | 0
    this.#reader.read(this.#incoming, offset, sizeBytes)
  }

  /** False if the next batch has not been taken from the port. */
  #readPosted(): boolean {
    const posted = this.#batches.get(this.#read)
    if (posted === undefined) return false
    this.#batches.delete(this.#read)
    this.#read = (this.#read + 1) | 0
    this.#reader.read(memoryOf(posted.buffer), 0, posted.sizeBytes)
    return true
  }

  #takeParcel(id: number): Parcel {
    while (!this.#parcels.has(id) && this.#receive());
    const parcel = this.#parcels.get(id)
    this.#parcels.delete(id)
    return parcel ?? lostParcel('The receiving thread could not read the value.')
  }

  /** Takes one message from the port; false if there is none. */
  #receive(): boolean {
    // Asking an empty port takes longer than reading a batch.
    if (Atomics.load(this.#route.postCounts, this.#route.index) === (this.#received | 0))
      return false
    try {
      const received = receiveMessageOnPort(this.#route.port)
      if (received !== undefined) this.#keep(received.message)
      return received !== undefined
    } catch (error) {
      // A handler that looks for news may have used up the stack, and then no message was taken.
      if (error instanceof RangeError) throw error
      // Node could not rebuild a parcel on this thread. Its frame finds the id missing, and reports that.
      this.#received++
      return true
    }
  }

  #keep(posted: Posted): void {
    this.#received++
    if ('parcel' in posted) this.#parcels.set(posted.id, posted.parcel)
    else this.#batches.set(posted.batch, posted)
  }
}

function memoryOf(buffer: ArrayBuffer): BatchMemory {
  return { bytes: Buffer.from(buffer), doubles: new Float64Array(buffer) }
}
