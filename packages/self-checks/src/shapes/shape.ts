// The shapes of the model service: how it is built, and which bug it has. Each is drawn from a seed.
import { createHash } from 'node:crypto'

/** What is wrong with a shape. */
export const BUGS = {
  early: 'it commits or responds before its work',
  swallows: 'it ignores the error of its work',
  'gives-up': 'it drops an input after a limited number of retries',
  repeats: 'it does its work again for an input that comes again',
  'marks-first': 'it commits the mark of an input before its row',
  'dual-write': 'it commits its row, and nothing repeats the send',
  'marks-before-send': 'its relay marks a row before the send',
  'skips-invoice': 'the last program of its pipeline ignores the error of its work',
  'reads-by-counter': 'its relay goes on from the highest counter that it has sent',
  'commits-past': 'each of its workers commits its own record, whatever the others still hold',
  'commits-all': 'after each partition of a poll, it commits all partitions of that poll',
  throws: 'its handler always fails for some inputs',
  hangs: 'its handler never returns after an error',
  stops: 'its consumer ends when OffsetFetch gets NOT_COORDINATOR, and the process goes on',
  'commits-buffered': 'it commits the records that still wait for their batch',
  'job-first': 'its worker marks the jobs of the inbox before it writes their rows',
  'skips-unfinished': 'it skips an input that has a row, also if that row is still PROCESSING',
  'half-transfer': 'it debits and credits without a transaction',
  'starts-at-end': 'it has no group, and begins at the end of each partition',
  'drops-batch': 'at SIGTERM it leaves out the rest of its batch, and commits the whole batch',
  'looks-first': 'it looks for a row before it inserts that row, and has no unique index',
  'unawaited-letter': 'it commits without awaiting the send of a record that has failed',
  'never-reconnects': 'after one failed call, every further record goes to the dead letters',
  'rejects-topic': 'it takes every record of one topic for invalid, and dead-letters it',
  'swallows-sql-error': 'it takes each error that its database returns for a duplicate key',
  'logs-id': 'it drops an input whose work has failed, and logs only its id',
  'marks-offsets': 'it knows a finished input by its offset, and not by its id',
  wipes: 'it deletes the rows of its table at each restart',
} as const

export type Bug = keyof typeof BUGS

/** One service. */
export interface Shape {
  readonly input: 'topic' | 'http'
  /** `outbox`: a row, and a record that follows it. `none`: nothing that actorlog is told of. */
  readonly output: 'topic' | 'rows' | 'total' | 'api' | 'outbox' | 'none'
  /**
   * The SQL tables that the run has to find; with `none`, commands read the output. `plain` and `status` have only
   * `table`, unless there is an outbox. The others are named after what their `side` table holds: the marks of
   * processed inputs (also beside the accounts of a `transfer`), a worker's inbox, a row for each delivery, a counter,
   * or the last payment of each customer.
   */
  readonly tables:
    | 'none'
    | 'plain'
    | 'status'
    | 'marks'
    | 'transfer'
    | 'inbox'
    | 'log'
    | 'counter'
    | 'cache'
  readonly table: string
  readonly side: string
  /** The name of the counter, and what an input adds to it. */
  readonly column: string
  readonly adds: 'one' | 'amount'
  /** A finished row of its inbox or outbox is deleted, and not marked. */
  readonly deletes: boolean
  /** How the bug `wipes` deletes: all rows, every other row, or the table, which it then creates again. */
  readonly wipe: 'all' | 'some' | 'drop'
  /** With `status`: the first program of the chain inserts each row as NEW, and the second only updates it. */
  readonly insertsFirst: boolean
  /** Otherwise its consumer takes all partitions itself, which needs `offsets: 'stored'`. */
  readonly hasGroup: boolean
  /** Without a group, it reads only partition 0. No seed draws this. */
  readonly readsOne: boolean
  /** What it needs for the row of one input. */
  readonly workMs: number
  /** If not 0, its consumer collects the records, and works on them so often. */
  readonly flushMs: number
  /** The pause of its worker or relay between two polls. */
  readonly pollMs: number
  readonly connections: 'lasting' | 'pooled' | 'each'
  /**
   * `looped`: it works on the records of a fetch one by one, commits after the last, and breaks off at SIGTERM.
   * `polled`: the same for each partition of a poll, which takes all the records that have arrived by then.
   */
  readonly work: 'single' | 'batched' | 'looped' | 'polled'
  /** How many input topics it reads, each in a group of its own. More than one need the layout `alone`. */
  readonly topics: number
  /** The only input topic whose records meet the bug, counted from 0. */
  readonly bugTopic: number
  /** What follows the last retry of a record. A record that fails in the retry topic too goes to the dead letters. */
  readonly onFailure: 'exit' | 'dead-letter' | 'retry-topic'
  /** Its dead letters: records, of which the last three lack the key; or rows, with the input as JSON or in columns. */
  readonly letters: 'copy' | 'keyless' | 'wrapped' | 'encoded' | 'table' | 'columns'
  /** The set of names for its topics. */
  readonly names: 'usual' | 'other' | 'misleading'
  /** What it does at an id that it has finished at another offset. No seed draws this. */
  readonly onDuplicate: 'work' | 'exit'
  /** It selects the row of an input before it inserts that row. */
  readonly looks: boolean
  /** Its first process takes requests at once, and holds the responses back for so long, or until SIGTERM. */
  readonly warmUpMs: number
  /**
   * `chain`: two programs. The second takes the first one's records, or is the relay of its outbox. `pipeline`, which
   * no seed has: the chain of an outbox, and a third program that writes an invoice for each record of the relay.
   */
  readonly layout: 'alone' | 'chain' | 'pipeline'
  readonly instances: number
  /** Committed after each piece of work, committed by a timer, or kept with the rows. */
  readonly offsets: 'committed' | 'timed' | 'stored'
  /** How often failed work is tried again, a second apart, before the process exits. */
  readonly retries: number
  /** How many kinds of records its feed has. Only the last kind has the bug, and it takes more calls. */
  readonly kinds: number
  /** It also reads the topic that it writes, or the journal of its durable actor. */
  readonly listens: boolean
  /** Its client goes on fetching while the handler works. */
  readonly prefetches: boolean
  /**
   * It sends one record at its start, or also reads a topic to which nothing comes. With `tally`, which no seed draws,
   * each piece of work sends a record without any id.
   */
  readonly extra: 'none' | 'greeting' | 'idle-consumer' | 'tally'
  readonly startMs: number
  /** For so long after each start it also reads its database, as to fill a cache. No seed draws this. */
  readonly preloadMs: number
  /** If not 0, it is a job that exits with 0 when it has had no record for so long. No seed draws this. */
  readonly idleExitMs: number
  /** How many times as long its work takes. */
  readonly slowness: number
  /** For so long after each restart, it is too slow for its input, as on a busy machine. */
  readonly backlogMs: number
  /**
   * For so long the work of a process that has ended stays locked: the jobs that its relay or worker had taken, or,
   * without such jobs, all work.
   */
  readonly leaseMs: number
  /** The run is told of no rows, so it sees only the input and the records of the outbox. */
  readonly hidesOutbox: boolean
  /** The work on a request begins up to so much later, so that requests overlap. */
  readonly overlapMs: number
  /** The records of different requests have the same key. */
  readonly sharesKeys: boolean
  /**
   * What does its work, if it is built on `actorlog/actors`. Then `onFailure: 'exit'` retries for ever, `workMs` is
   * the time of a timer, and with `sharesKeys` its processor has `keyBy`. With `journal`, which no seed draws, a
   * durable actor only stores each input, and a plain consumer of its journal does the work.
   */
  readonly library: 'none' | 'processor' | 'entity' | 'workflow' | 'durable' | 'journal'
  /** Of the cluster. */
  readonly brokers: number
  readonly bug: Bug | 'none'
}

/** The shape that others are described by. */
export const PLAIN: Shape = {
  ...{ input: 'topic', output: 'rows', connections: 'lasting', work: 'single', layout: 'alone' },
  ...{ instances: 1, offsets: 'committed', retries: 0, kinds: 1, listens: false, startMs: 300 },
  ...{ prefetches: false, extra: 'none', brokers: 3, bug: 'none' },
  ...{ tables: 'none', table: 'payments', side: 'others', column: 'total', adds: 'one' },
  ...{ deletes: false, insertsFirst: false, hasGroup: true, workMs: 0, flushMs: 0, pollMs: 300 },
  ...{ topics: 1, bugTopic: 0, onFailure: 'exit', onDuplicate: 'work', looks: false, warmUpMs: 0 },
  ...{
    letters: 'copy',
    names: 'usual',
    wipe: 'all',
    readsOne: false,
    library: 'none',
    preloadMs: 0,
    idleExitMs: 0,
  },
  ...{ slowness: 1, backlogMs: 0, leaseMs: 0, hidesOutbox: false, overlapMs: 0, sharesKeys: false },
}

type Picker = <const Choice>(name: string, ...choices: readonly [Choice, ...Choice[]]) => Choice

/** Each choice depends only on the seed and its name. */
export function pickerOf(seed: number): Picker {
  return (name, ...choices) => {
    const number = createHash('sha256').update(`${seed} ${name}`).digest().readUInt32BE()
    return choices[number % choices.length] ?? choices[0]
  }
}

/** A shape without SQL tables. Those of even seeds are sound. */
export function shapeOf(seed: number): Shape {
  const pick = pickerOf(seed)
  const output = pick('output', 'topic', 'rows', 'rows', 'total', 'api', 'outbox', 'outbox', 'none')
  const input = output === 'none' ? 'topic' : pick('input', 'topic', 'http')
  const layout = output === 'none' ? 'alone' : pick('layout', 'alone', 'chain')
  const bug = seed % 2 === 0 ? 'none' : pick('bug', ...bugsOf({ input, output }))
  const isStill = bug === 'hangs' || bug === 'stops'
  // A record that an earlier program has sent twice has two offsets.
  const mayStore = input === 'topic' && layout === 'alone' && output !== 'topic' && output !== 'api'
  const offsets = pick(
    'offsets',
    'committed',
    'committed',
    'timed',
    mayStore ? 'stored' : 'committed',
  )
  const isCalling = output !== 'topic' && output !== 'none'
  return {
    ...{ ...PLAIN, input, output, layout, bug },
    connections: pick('connections', 'lasting', 'pooled', 'each'),
    work: pick('work', 'single', 'batched'),
    // A second instance would take over the partitions of one that stands still.
    instances: isStill ? 1 : pick('instances', 1, 1, 2),
    offsets: bug === 'early' ? 'committed' : offsets,
    retries: bug === 'gives-up' ? pick('retries', 4, 9, 19) : pick('retries', 0, 0, 0, 4, 1_000),
    kinds: input === 'topic' && isCalling ? pick('kinds', 1, 1, 1, 2, 3, 6) : 1,
    listens: (output === 'topic' || output === 'outbox') && pick('listens', false, true),
    prefetches: pick('prefetches', false, false, true),
    extra: pick(
      'extra',
      'none',
      'none',
      'none',
      input === 'http' ? 'idle-consumer' : isCalling ? 'greeting' : 'none',
    ),
    startMs: pick('slow', 1, 2, 3, 4, 5, 6) === 1 ? pick('start', 2_000, 2_000, 12_000) : 300,
    // Replication takes most of the CPU time, and no bug of the model depends on it.
    brokers: pick('brokers', 1, 1, 1, 1, 3),
  }
}

function bugsOf({ input, output }: Pick<Shape, 'input' | 'output'>): readonly [Bug, ...Bug[]] {
  const ofCalls: Bug[] = ['swallows', 'gives-up', 'repeats', 'hangs']
  if (output === 'none') return ['stops']
  if (output === 'outbox') return ['dual-write', 'marks-before-send']
  if (output === 'topic')
    return ['early', 'swallows', ...(input === 'topic' ? ['stops' as const] : [])]
  return ['early', ...ofCalls, ...(output === 'api' ? [] : ['marks-first' as const])]
}

/** The fields in which a shape differs from the plain one: `input=http bug=early`. */
export function shapeText(shape: Shape): string {
  const own = Object.entries(shape).filter(([name, value]) => Reflect.get(PLAIN, name) !== value)
  return own.map(([name, value]) => `${name}=${value}`).join(' ') || 'bug=none'
}

/** The reverse of `shapeText`; throws for a field that shapes lack. */
export function shapeOfText(text: string): Shape {
  const fields = text.split(/\s+/).map((word) => {
    const [name = '', value = ''] = word.split('=')
    if (!(name in PLAIN)) throw new Error(`a shape has no field '${name}'`)
    return [name, typeof Reflect.get(PLAIN, name) === 'string' ? value : JSON.parse(value)]
  })
  return { ...PLAIN, ...Object.fromEntries(fields) }
}
