// What a processor tells those that read its outputs, so that event time is carried to them. Pure.
//
//   a header of each output     `<processor> <partition> <path> <frontier>`, and ` <time>` unless that is its timestamp
//   the metadata of its offsets a Frontier, as JSON
//
// The time ends with its mark, and so may the frontier. A mark has the form of an exponent, so that earlier
// releases still read the number.
import type { RecordHeaders } from '@actorlog/client'
import { decodeLineage, isFollowed, type Lineage, ORIGIN } from '@actorlog/stateful-engine/messages'
import { type Declaration, declarationIn, namesIn } from './declaration.ts'
import { isNamed, isUnawaited, type TopicWriters, type Writer, writerIn } from './writers.ts'

export { ORIGIN }
/** The path of what is sent when a window closes. */
export const CLOSED = 'closed'

/** Among the `fillers`, in place of names that are too many. No processor has this name. */
export const ANY_PROCESSOR = '*'

/** Where an output comes from. */
export interface Origin {
  readonly processor: string
  readonly partition: number
  /** Equal for the records of a partition that have come the same way, and so have kept their order. */
  readonly path: string
  /** No later output of that partition has an earlier time, unless its input is out of order. */
  readonly frontier: number
  /** Whether `frontier` has passed a failing key or a timer, whose outputs are still to come. */
  readonly isOvertaking: boolean
  /** Its event time in that processor; undefined if that is its timestamp. */
  readonly time: number | undefined
  /**
   * `carried`: later processors go by `time`. `replaced`: the sender has set the timestamp, which counts in its place.
   * Undefined without `time`, and from a processor that a release before 0.5.0 has begun.
   */
  readonly mark: keyof typeof MARKS | undefined
  /** Only if an entity has sent it for the processor. */
  readonly lineage?: Lineage
}

/** How far a partition of a processor has come with a commit. */
export interface Frontier {
  /** No later output has an earlier time, unless its input is out of order. */
  readonly time: number
  /** The time of the first window that is open; infinite without one. */
  readonly open: number
  /** No later result of a window has an earlier time, not even of one that a record opens within its grace. */
  readonly closed: number
  /** More may follow though its inputs get no record: a key is retried, or a processor before it is behind. */
  readonly isWaiting: boolean
  readonly inputs: readonly string[]
  /** The processors before it, the furthest first. */
  readonly upstream: readonly string[]
  /** The processors that fill its tables. */
  readonly fillers: readonly string[]
  /** False if a release before 0.5.0 has begun the processor. */
  readonly carriesTime: boolean
  /** The earliest event time of a key that is retried, and that time still waits for; infinite without one. */
  readonly blocked: number
  /** `open` if the fastest source has passed that window, so that it closes without a further record; else infinite. */
  readonly closing: number
  /** For a join with `unmatched`: the topics that this function has sent to. Undefined for any other processor. */
  readonly unmatchedTo: readonly string[] | undefined
  /** Undefined from release 0.5.0 and earlier ones. */
  readonly chain: ChainFacts | undefined
}

/** The part of a `Frontier` for the processors that name this one in `filledBy`. */
export interface ChainFacts {
  readonly declaration: Declaration
  /** A writer whose record the partition has had, and which its input does not name. Its times then prove nothing. */
  readonly unnamed: Writer | undefined
  /** The earliest event time of a key that is retried, however long it has failed; infinite without one. */
  readonly failing: number
  /** The earliest event time that an output of its timers can have; infinite without a timer. */
  readonly timer: number
  /** When the first timer is due, by the wall clock; infinite without a timer. */
  readonly timerAt: number
  /** The highest event time of its sources. */
  readonly reached: number
  /** Whether it has given the record of a named writer another event time than the writer has. */
  readonly isShifted: boolean
  /** True if it keeps nothing for a key, so that no output depends on the records before. */
  readonly isStateless?: boolean
}

type Headed = Readonly<{ topic: string; headers: RecordHeaders }>

const NO_KINDS: readonly string[] = []
const NEVER = Number.NEGATIVE_INFINITY
const LATER = Number.POSITIVE_INFINITY
const MARKS = { carried: 'e+0', replaced: 'e-0' } as const
const OVERTAKING = 'e+0'
/** A smaller number is written with an exponent of its own. */
const TIME_MIN = 1e-6
const HEADER = /^([\w.-]{1,239}) (\d{1,9}) (\w{1,9}) (\S{1,30})(?: (\S{1,30}))?$/
/** Without the declaration. Well below the brokers' offset.metadata.max.bytes. */
const METADATA_LENGTH_MAX = 1000

export function encodeOrigin(origin: Origin): string {
  const { processor, partition, path, frontier, isOvertaking, time, mark } = origin
  const reached = frontier === NEVER ? '-' : `${frontier}${isOvertaking ? OVERTAKING : ''}`
  const text = `${processor} ${partition} ${path} ${reached}`
  if (time === undefined) return text
  return `${text} ${Math.abs(time) < TIME_MIN ? 0 : time}${mark === undefined ? '' : MARKS[mark]}`
}

/** Reads the header, which is mostly that of the record before. */
export class OriginReader {
  /** By topic: the last way through entities that neither `filledBy` nor `noWaitFor` has named. */
  readonly unfollowed: Map<string, Lineage> = new Map()
  readonly #writers: ReadonlyMap<string, TopicWriters | undefined>
  #headers: RecordHeaders | undefined
  #bytes: Uint8Array = new Uint8Array()
  #origin: Origin | undefined

  /** `writers` are by topic. */
  constructor(writers: ReadonlyMap<string, TopicWriters | undefined>) {
    this.#writers = writers
  }

  /** Undefined if no processor has sent the record, and no entity that `filledBy` names. */
  read({ topic, headers }: Headed): Origin | undefined {
    const origin = this.#originIn(headers)
    const lineage = origin?.lineage
    if (lineage === undefined) return origin
    const writers = this.#writers.get(topic)
    if (isFollowed(lineage, writers)) return origin
    if (!isUnawaited(lineage, writers)) this.unfollowed.set(topic, lineage)
    return undefined
  }

  /** The record's writer, unless the processor `reader` has named it. None can wait for a timer or a workflow. */
  unnamedWriterOf({ topic, headers }: Headed, reader: string): Writer | undefined {
    const origin = this.#originIn(headers)
    if (origin === undefined || origin.lineage?.lostIn !== undefined) return undefined
    const writer = { topic, processor: origin.processor, kinds: origin.lineage?.kinds ?? NO_KINDS }
    return isNamed(writer, reader, this.#writers.get(topic)) ? undefined : writer
  }

  #originIn(headers: RecordHeaders): Origin | undefined {
    if (headers.size === 0) return undefined
    if (headers === this.#headers) return this.#origin
    let bytes: Uint8Array | null = null
    for (const [name, value] of headers) if (name === ORIGIN) bytes = value
    if (bytes === null) return undefined
    if (!isEqual(bytes, this.#bytes)) this.#origin = decodeOrigin(headers.get(ORIGIN) ?? '')
    this.#headers = headers
    this.#bytes = bytes
    return this.#origin
  }
}

/** JSON has no infinity, so such a time becomes null. The inputs go first if it is too long: the offsets name most. */
export function encodeFrontier({ inputs, upstream, fillers, chain, ...times }: Frontier): string {
  const forms = [
    { inputs, upstream, fillers },
    { upstream, fillers },
  ]
  const lists = forms.find(
    (it) => JSON.stringify({ ...times, ...it }).length <= METADATA_LENGTH_MAX,
  )
  const fields = lists ?? { unmatchedTo: times.unmatchedTo && [], fillers: [ANY_PROCESSOR] }
  return JSON.stringify({
    ...times,
    ...fields,
    chain: chain && {
      ...chain,
      declaration: { ...chain.declaration, inputs: undefined, fillers: undefined },
      // A record that cannot be decoded comes before all times.
      failing: Math.max(chain.failing, Number.MIN_SAFE_INTEGER),
    },
  })
}

/** Undefined for the offsets of anything but a processor, and those of earlier releases. */
export function decodeFrontier(metadata: string | undefined): Frontier | undefined {
  let fields: Partial<Record<keyof Frontier, unknown>> | null
  try {
    fields = JSON.parse(metadata ?? 'null')
  } catch {
    return undefined
  }
  const { time, open, isWaiting, inputs, upstream, fillers } = fields ?? {}
  const { carriesTime, blocked, closed, closing, unmatchedTo, chain } = fields ?? {}
  if (typeof isWaiting !== 'boolean') return undefined
  const facts = chainFactsIn(chain)
  const times = {
    time: typeof time === 'number' ? time : NEVER,
    open: typeof open === 'number' ? open : LATER,
  }
  return {
    ...times,
    // Releases before 0.5.0 do not write it.
    closed: typeof closed === 'number' ? closed : Math.min(times.time, times.open),
    isWaiting,
    inputs: namesIn(inputs),
    upstream: hasGuesses(chain) ? (facts?.declaration.writers ?? []) : namesIn(upstream),
    fillers: namesIn(fillers),
    carriesTime: carriesTime === true,
    blocked: typeof blocked === 'number' ? blocked : LATER,
    closing: typeof closing === 'number' ? closing : LATER,
    unmatchedTo: unmatchedTo === undefined ? undefined : namesIn(unmatchedTo),
    chain: facts,
  }
}

/** Releases up to 0.9.0 have stored guessed writers among `upstream`, and from 0.6.0 also as `guessed`. */
function hasGuesses(chain: unknown): boolean {
  const fields: { readonly guessed?: unknown } = chain ?? {}
  return chain === undefined || namesIn(fields.guessed).length > 0
}

function chainFactsIn(json: unknown): ChainFacts | undefined {
  const fields: Partial<Record<keyof ChainFacts, unknown>> = json ?? {}
  const { unnamed, failing, timer, timerAt, reached, isShifted, isStateless } = fields
  const declaration = declarationIn(fields.declaration)
  if (declaration === undefined) return undefined
  return {
    declaration,
    unnamed: writerIn(unnamed),
    failing: typeof failing === 'number' ? failing : LATER,
    timer: typeof timer === 'number' ? timer : LATER,
    timerAt: typeof timerAt === 'number' ? timerAt : LATER,
    reached: typeof reached === 'number' ? reached : NEVER,
    isShifted: isShifted === true,
    isStateless: isStateless === true,
  }
}

function decodeOrigin(text: string): Origin | undefined {
  const lineage = decodeLineage(text)
  const mark = lineage?.isReplaced ? 'replaced' : 'carried'
  if (lineage) return { ...lineage, frontier: NEVER, isOvertaking: true, mark, lineage }
  const [, processor, partition, path = '', frontier, time] = HEADER.exec(text) ?? []
  if (processor === undefined) return undefined
  return {
    processor,
    partition: Number(partition),
    path,
    frontier: finite(frontier) ?? NEVER,
    isOvertaking: frontier?.endsWith(OVERTAKING) === true,
    time: finite(time),
    mark: markOf(time),
  }
}

function markOf(time = ''): Origin['mark'] {
  if (time.endsWith(MARKS.carried)) return 'carried'
  return time.endsWith(MARKS.replaced) ? 'replaced' : undefined
}

function finite(text: string | undefined): number | undefined {
  return Number.isFinite(Number(text)) ? Number(text) : undefined
}

function isEqual(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let at = a.length - 1; at >= 0; at--) if (a[at] !== b[at]) return false
  return true
}
