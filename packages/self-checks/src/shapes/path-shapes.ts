// Draws the shapes whose bug a fault can miss: it is on one of several paths, or shows only at one kind of moment.
import { type Bug, PLAIN, pickerOf, type Shape } from './shape.ts'

const BUGS = [
  'early',
  'swallows',
  'repeats',
  'marks-first',
  'drops-batch',
  'commits-all',
  'commits-all',
  'never-reconnects',
  'rejects-topic',
  'dual-write',
  'logs-id',
  'logs-id',
] as const satisfies readonly Bug[]
const BUGS_OF_TABLES = [
  'looks-first',
  'looks-first',
  'swallows-sql-error',
] as const satisfies readonly Bug[]

/** The shape of an even seed is built in the way that invites some bug, and is sound. */
export function pathShapeOf(seed: number, hasTables: boolean): Shape {
  const pick = pickerOf(seed)
  const invited = pick('bug', ...BUGS, ...(hasTables ? BUGS_OF_TABLES : []))
  const base: Shape = {
    ...PLAIN,
    bug: seed % 2 === 0 ? 'none' : invited,
    tables: hasTables ? 'plain' : 'none',
    connections: pick('connections', 'lasting', 'pooled', 'each'),
    retries: pick('retries', 0, 0, 4),
    brokers: 1,
  }
  if (invited === 'dual-write') {
    // The longest ends just after the time that a run gives to a start.
    const warmUpMs = pick('warm-up', 20_000, 55_000, 60_300)
    return { ...base, input: 'http', output: 'outbox', warmUpMs }
  }
  const topics = pick('topics', invited === 'rejects-topic' ? 2 : 1, 2, 2, 3)
  const consumer: Shape = {
    ...base,
    topics,
    bugTopic: pick('bug topic', 0, 1, 2, 3, 4, 5) % topics,
    onFailure: pick('on failure', 'exit', 'dead-letter', 'retry-topic'),
    work: pick('work', 'single', 'batched', invited === 'early' ? 'single' : 'looped'),
    instances: pick('instances', 1, 1, 2),
    startMs: pick('start', 300, 300, 300, 2_000, 12_000),
  }
  switch (invited) {
    case 'marks-first':
      return { ...consumer, tables: hasTables ? 'marks' : 'none' }
    case 'drops-batch':
      return { ...consumer, work: 'looped', workMs: hasTables ? pick('workMs', 0, 20) : 0 }
    case 'commits-all': {
      const output = hasTables ? 'rows' : pick('output', 'rows', 'topic', 'api', 'total')
      return { ...consumer, output, work: 'polled', prefetches: true }
    }
    case 'looks-first':
      return { ...consumer, looks: true, instances: 2 }
    case 'logs-id': {
      const output = hasTables ? 'rows' : pick('output', 'rows', 'total', 'api')
      return { ...consumer, output, onFailure: base.bug === 'none' ? 'dead-letter' : 'exit' }
    }
    case 'never-reconnects':
    case 'rejects-topic':
      return { ...consumer, onFailure: 'dead-letter' }
    default:
      return consumer
  }
}
