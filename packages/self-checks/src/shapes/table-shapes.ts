// Draws the shapes whose tables `--database` has to find. Their names are random, and often mislead.
import { type Bug, PLAIN, pickerOf, type Shape } from './shape.ts'

type Some<Item> = readonly [Item, ...Item[]]

/** A way to build a service, the bugs that it invites, and the names that its second table would often have. */
interface Design {
  readonly fields: Partial<Shape>
  readonly bugs: Some<Bug>
  readonly sides: Some<string>
}

const MARKS = ['processed_events', 'locks', 'audit'] as const
const DESIGNS: Some<Design> = [
  { fields: { workMs: 1_500 }, bugs: ['early', 'swallows', 'repeats'], sides: MARKS },
  { fields: { flushMs: 10_000 }, bugs: ['commits-buffered', 'swallows', 'repeats'], sides: MARKS },
  { fields: { tables: 'marks' }, bugs: ['marks-first', 'repeats', 'gives-up'], sides: MARKS },
  { fields: { tables: 'inbox', workMs: 330 }, bugs: ['job-first'], sides: ['inbox', 'received'] },
  {
    fields: { tables: 'inbox', workMs: 60_000 },
    bugs: ['job-first'],
    sides: ['inbox', 'jobs_due'],
  },
  { fields: { tables: 'plain' }, bugs: ['wipes'], sides: MARKS },
  { fields: { output: 'outbox' }, bugs: ['wipes'], sides: ['outbox', 'messages'] },
  { fields: { tables: 'status' }, bugs: ['skips-unfinished'], sides: MARKS },
  { fields: { tables: 'transfer' }, bugs: ['half-transfer'], sides: MARKS },
  {
    fields: { tables: 'log' },
    bugs: ['early', 'swallows'],
    sides: ['shop_consumerlog', 'delivery_log'],
  },
  {
    fields: { tables: 'counter' },
    bugs: ['repeats', 'marks-first'],
    sides: ['log_metrics', 'stats', 'retry_totals'],
  },
  { fields: { tables: 'cache' }, bugs: ['early', 'swallows'], sides: ['sessions', 'last_seen'] },
  {
    fields: { output: 'outbox' },
    bugs: ['marks-before-send', 'dual-write'],
    sides: ['outbox', 'messages', 'shop_event'],
  },
]
const NAMES = [
  'payments',
  'shop_order',
  'jobs',
  'pending_orders',
  'audit_log',
  'attempts',
  'outbox_archive',
  'versions',
  'Queue',
] as const

/** The shapes of even seeds are sound. */
export function tableShapeOf(seed: number): Shape {
  const pick = pickerOf(seed)
  const { fields, bugs, sides } = pick('design', ...DESIGNS)
  const base: Shape = { ...PLAIN, tables: 'plain', ...fields }
  const { tables, output, workMs, flushMs } = base
  const bug = seed % 2 === 0 ? 'none' : pick('bug', ...bugs)
  const isPrompt = workMs + flushMs === 0
  const table = pick('table', ...NAMES)
  const other = pick('other', ...NAMES)
  const side = pick('side', pick('usual', ...sides), pick('usual', ...sides), other)
  const isEarly = bug === 'early' || flushMs > 0
  return {
    ...{ ...base, bug, table, side: side === table ? sides[0] : side },
    input: isPrompt ? pick('input', 'topic', 'topic', 'http') : 'topic',
    layout: isPrompt ? pick('layout', 'alone', 'alone', 'chain') : 'alone',
    connections: pick('connections', 'lasting', 'pooled', 'each'),
    work: isPrompt ? pick('work', 'single', 'batched') : 'single',
    instances: pick('instances', 1, 1, 1, 2),
    offsets: isEarly ? 'committed' : pick('offsets', 'committed', 'committed', 'timed'),
    retries: bug === 'gives-up' ? pick('retries', 4, 9) : pick('retries', 0, 0, 4, 1_000),
    prefetches: pick('prefetches', false, false, true),
    ...(tables === 'plain' && workMs > 0 && { workMs: pick('workMs', 1_100, 1_500, 2_500) }),
    ...((tables === 'inbox' || output === 'outbox') && { deletes: pick('deletes', false, true) }),
    ...(tables === 'counter' && {
      column: pick('column', 'total', 'value', 'deliveries', 'position'),
      adds: pick('adds', 'one', 'amount'),
    }),
    ...(bug === 'wipes' && { wipe: pick('wipe', 'all', 'some', 'drop') }),
    brokers: 1,
  }
}
