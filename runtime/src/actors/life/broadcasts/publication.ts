// One published message on a thread that has subscribers. They all share it, and each gets its own copy of the
// arguments only at its turn. Messages that follow each other are linked, so a burst of a thousand messages to a
// thousand subscribers takes two thousand objects, and not a million.
import type { Envelope } from '../../delivery/mailbox.ts'
import { CREDIT } from '../../transport/frames.ts'
import { ownCopy } from '../../values/format.ts'
import { isParcel, type Packed } from '../../values/packed.ts'

/** A message keeps all that are linked after it in memory, also if its subscriber takes no more. */
const LINKS_MAX = 1024

/** One message. */
export class Publication {
  readonly message: string
  /** Whether its arguments are plain data, whose size has a low bound. */
  readonly isSmall: boolean
  next: Publication | undefined
  /** How many messages are linked before it, at most. */
  depth = 0
  readonly #envelope: Envelope
  readonly #isImmutable: boolean
  readonly #isFromOwnThread: boolean
  /** The subscribers that have no room for it yet. One more counts until all have got it. */
  #lacking = 1

  constructor(envelope: Envelope, thread: number) {
    const { args } = envelope
    this.message = envelope.message ?? ''
    this.isSmall = Array.isArray(args)
    this.#envelope = envelope
    this.#isImmutable = Array.isArray(args) && args.every((it) => typeof it !== 'object')
    this.#isFromOwnThread = envelope.from?.index === thread
  }

  /** For one subscriber. */
  copyArguments(): Packed {
    const { args } = this.#envelope
    return this.#isImmutable ? args : copyOfPacked(args, 'all')
  }

  lacksRoom(): void {
    this.#lacking++
  }

  /** The last call returns the credit. */
  hasRoom(): void {
    if (--this.#lacking > 0) return
    const { from, window } = this.#envelope
    // A channel takes no credit within its own call that sends.
    if (this.#isFromOwnThread) from?.send([CREDIT, window, 1])
    else from?.credit(window)
  }
}

/** Messages that are linked to each other. */
export class Series {
  count = 1
  #first: Publication
  #last: Publication

  constructor(first: Publication) {
    this.#first = this.#last = first
  }

  /** False if the message needs a series of its own. */
  append(publication: Publication): boolean {
    const last = this.#last
    if (last.next === undefined && last.depth < LINKS_MAX) {
      last.next = publication
      publication.depth = Math.max(publication.depth, last.depth + 1)
    }
    if (last.next !== publication) return false
    this.#last = publication
    this.count++
    return true
  }

  shift(): Publication {
    const first = this.#first
    this.count--
    this.#first = first.next ?? first
    return first
  }
}

/** Unpacking gives away plain data and the blocks of a parcel. Sending to another thread gives away only a parcel. */
export function copyOfPacked(packed: Packed, copied: 'all' | 'parcels'): Packed {
  if (isParcel(packed)) {
    const { bytes, blocks, handles } = packed
    return {
      ...packed,
      bytes: copied === 'all' ? bytes : ownCopy(bytes),
      blocks: blocks.map((block) => (typeof block === 'string' ? block : ownCopy(block))),
      handles: handles.length === 0 ? handles : structuredClone(handles),
    }
  }
  if (copied === 'parcels' || ArrayBuffer.isView(packed)) return packed
  return copyOfTree(packed)
}

/** `plainCopy` has made the tree, and its checks would take most of the time of each further copy. */
function copyOfTree<Tree>(tree: Tree): Tree
function copyOfTree(tree: unknown): unknown {
  if (typeof tree !== 'object' || tree === null) return tree
  if (Array.isArray(tree)) return tree.map(copyOfTree)
  const fields: Record<string, unknown> = { ...tree }
  for (const key in fields) if (Object.hasOwn(fields, key)) fields[key] = copyOfTree(fields[key])
  return fields
}
