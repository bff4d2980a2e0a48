// Describes cluster events to people: one line each, with the structured detail kept separate.
import { plural } from '@actorlog/io-interfaces/wording'
import type { ClusterEvent } from './cluster.ts'

/** An event as it is printed. */
export interface ToldEvent {
  readonly type: 'broker' | 'election' | 'isr' | 'fault'
  /** Wall-clock milliseconds. */
  readonly timestamp: number
  readonly text: string
  readonly note?: string
  readonly detail: Readonly<Record<string, unknown>>
}

/** What to do about a disk fault, by its system code. */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/\b(ENOSPC|EDQUOT)\b/, 'the disk is full: free some space, and it recovers by itself'],
  [/\bEIO\b/, 'the disk is failing: replace it; the other replicas have all acknowledged records'],
  [/\b(EACCES|EPERM|EROFS)\b/, 'the directory is not writable: check its owner and mount options'],
  [
    /\bCHANGED_BY_ANOTHER_PROCESS\b/,
    'was Apache Kafka started on this directory? It writes before it locks',
  ],
  [/\b(EMFILE|ENFILE)\b/, 'too many open files: raise the limit (ulimit -n)'],
]

/** A readable form of an event; undefined if it is of no interest in a terminal. */
export function describeEvent(event: ClusterEvent, timestamp: number): ToldEvent | undefined {
  const detail = event
  switch (event.event) {
    case 'broker': {
      const note = adviceOn(String(event['reason']))
      const told = { type: 'broker', timestamp, text: brokerText(event), detail } as const
      return note === undefined ? told : { ...told, note }
    }
    case 'directoryFailed': {
      const text = `broker ${event['broker']} lost ${event['path']}: ${event['reason']}`
      return { type: 'fault', timestamp, text, note: 'its other directories stay online', detail }
    }
    case 'recovered':
      return { type: 'broker', timestamp, text: recoveredText(event), detail }
    case 'controller': {
      const text = `the controller is node ${event['leaderId']}, epoch ${event['epoch']}`
      return { type: 'election', timestamp, text, detail }
    }
    case 'election': {
      const { topic, partition, from, to } = event
      return { type: 'election', timestamp, text: `${topic}-${partition} ${from}→${to}`, detail }
    }
    case 'isr': {
      const isr = event['isr'] as readonly number[]
      const text = `${event['topic']}-${event['partition']} at ${isr.length} of ${event['replicas']}`
      const isWhole = isr.length === event['replicas']
      const note = isWhole ? 'healthy' : 'under-replicated'
      return { type: 'isr', timestamp, text, note, detail }
    }
    case 'fault':
      return { type: 'fault', timestamp, text: faultText(event), note: 'by you', detail }
    default:
      return undefined
  }
}

/** Whether the event is a fault, or the end or the return of a broker. */
export function isFault({ type, detail: { event, state } }: ToldEvent): boolean {
  return type === 'fault' || (event === 'broker' && state !== 'up' && state !== 'fenced')
}

function brokerText(event: ClusterEvent): string {
  const state = event['state'] === 'running' ? 'is back' : event['state']
  const reason = event['reason'] === undefined ? '' : `: ${String(event['reason']).split('\n')[0]}`
  return `broker ${event['broker']} ${state}${reason}`
}

function adviceOn(reason: string): string | undefined {
  return ADVICE.find(([codes]) => codes.test(reason))?.[1]
}

function recoveredText(event: ClusterEvent): string {
  const logs = event['recovered'] as readonly { report: { bytesCut: number } }[]
  const bytes = logs.reduce((sum, { report }) => sum + report.bytesCut, 0)
  return `broker ${event['broker']} recovered ${plural(logs.length, 'log')}, ${plural(bytes, 'torn byte')} truncated`
}

function faultText(event: ClusterEvent): string {
  if (typeof event['text'] === 'string') return event['text']
  if (event['fault'] === 'actorCrash') return `actor ${event['path']} crashed`
  if (event['fault'] === 'actorStall') {
    const what = event['durationMs'] === 0 ? 'resumed' : `stalled for ${event['durationMs']} ms`
    return `actor ${event['path']} ${what}`
  }
  if (event['between'] !== undefined) {
    const [a, b] = event['between'] as readonly [number, number]
    return event['fault'] === 'cut' ? `link ${a} ↮ ${b} cut` : `link ${a} ↔ ${b} restored`
  }
  return event['broker'] === undefined
    ? String(event['fault'])
    : `broker ${event['broker']} ${event['fault']}d`
}
