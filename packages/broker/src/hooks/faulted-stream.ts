// One direction of a connection under faults. It keeps the order of its bytes: whatever is delayed or held delays all
// that is behind it. A segment without bytes is the end of the stream.
import type { SegmentFate } from '@actorlog/fault-effects'

/** What a stream needs of its connection. */
export interface StreamParts {
  fateOf(bytes: Uint8Array, position: number): SegmentFate | undefined
  deliver(bytes: Uint8Array): void
  /** The number of waiting bytes may have changed. */
  moved(): void
  reset(): void
  later(ms: number, work: () => void, fault?: number): void
  isHealed(fault: number | undefined): boolean
}

interface Due {
  bytes: Uint8Array
  dueAt: number
  /** The fault that delays or slices it. */
  readonly fault?: number | undefined
  readonly slices?: { readonly sizeBytes: number; readonly gapMs: number }
  readonly isLast?: true
}

/** The bytes on their way in one direction. */
export class FaultedStream {
  readonly #parts: StreamParts
  #unjudged: Uint8Array[] = []
  #due: Due[] = []
  #bytes = 0
  #position = 0
  #isHeld = false
  #isWaiting = false
  #hasEnded = false
  /** Nothing more gets through. */
  #isDead = false

  constructor(parts: StreamParts) {
    this.#parts = parts
  }

  /** The bytes that wait here. */
  get bytes(): number {
    return this.#bytes
  }

  get isIdle(): boolean {
    return this.#unjudged.length + this.#due.length === 0 && !this.#isDead
  }

  /** The stream owns `bytes` from now on. */
  add(bytes: Uint8Array): void {
    if (this.#isDead || this.#hasEnded) return
    this.#hasEnded = bytes.length === 0
    this.#bytes += bytes.length
    this.#unjudged.push(bytes)
    this.#advance()
  }

  /** Asks again about the segment that is being held. */
  release(): void {
    if (!this.#isHeld) return
    this.#isHeld = false
    this.#advance()
  }

  close(): void {
    this.#isDead = true
    this.#unjudged = []
    this.#due = []
    this.#bytes = 0
  }

  #advance(): void {
    for (let bytes = this.#unjudged[0]; bytes && !this.#isHeld; bytes = this.#unjudged[0]) {
      const fate = this.#parts.fateOf(bytes, this.#position)
      this.#isHeld = fate?.type === 'hold'
      if (this.#isHeld) break
      this.#unjudged.shift()
      this.#position += bytes.length
      this.#schedule(bytes, fate)
    }
    this.#deliver()
  }

  #schedule(bytes: Uint8Array, fate: SegmentFate | undefined): void {
    const dueAt = performance.now() + (fate?.type === 'delay' ? fate.ms : 0)
    if (fate?.type === 'slice') this.#due.push({ bytes, dueAt, slices: fate, fault: fate.fault })
    else if (fate?.type === 'delay') this.#due.push({ bytes, dueAt, fault: fate.fault })
    else if (fate?.type === 'replace') this.#due.push({ bytes: fate.bytes, dueAt })
    else if (fate?.type !== 'reset' && fate?.type !== 'vanish') this.#due.push({ bytes, dueAt })
    else {
      if (fate.type === 'reset')
        this.#due.push({ bytes: bytes.subarray(0, fate.afterBytes ?? 0), dueAt, isLast: true })
      this.#isDead = true
      this.#unjudged = []
    }
    if (this.#isDead || fate?.type === 'replace') {
      const waiting = [...this.#unjudged, ...this.#due.map((due) => due.bytes)]
      this.#bytes = waiting.reduce((sum, { length }) => sum + length, 0)
    }
  }

  #deliver(): void {
    for (let next = this.#due[0]; next !== undefined && !this.#isWaiting; next = this.#due[0]) {
      const isHealed = this.#parts.isHealed(next.fault)
      const leftMs = isHealed ? 0 : next.dueAt - performance.now()
      if (leftMs > 0) {
        this.#wait(leftMs, next.fault)
        break
      }
      const part = isHealed ? next.bytes : next.bytes.subarray(0, next.slices?.sizeBytes)
      next.bytes = next.bytes.subarray(part.length)
      this.#bytes -= part.length
      if (next.bytes.length === 0) this.#due.shift()
      else this.#wait(next.slices?.gapMs ?? 0, next.fault)
      if (part.length > 0 || !next.isLast) this.#parts.deliver(part)
      if (next.isLast) this.#parts.reset()
    }
    this.#parts.moved()
  }

  #wait(ms: number, fault: number | undefined): void {
    this.#isWaiting = true
    const due = (): void => {
      this.#isWaiting = false
      this.#deliver()
    }
    this.#parts.later(ms, due, fault)
  }
}
