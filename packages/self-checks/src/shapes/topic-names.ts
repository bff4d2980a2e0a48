// The topics of a shape. No verdict may depend on which set of names it has.
import type { Shape } from './shape.ts'

interface TopicNames {
  readonly inputs: readonly [string, ...string[]]
  readonly between: string
  readonly output: string
  readonly extra: string
  readonly deadLetters: string
  /** It gets the id of each input whose work has failed. */
  readonly log: string
  readonly retrySuffix: string
}

const NAMES: Readonly<Record<Shape['names'], TopicNames>> = {
  usual: {
    inputs: ['orders', 'refunds', 'returns'],
    between: 'accepted',
    output: 'invoices',
    extra: 'status',
    deadLetters: 'shop.other',
    log: 'service-log',
    retrySuffix: '.retry',
  },
  other: {
    inputs: ['Bestellung', 'shop.v2.storno', 'retouren_eu'],
    between: 'zwischen',
    output: 'Rechnung',
    extra: 'puls',
    deadLetters: 'ablage',
    log: 'protokoll',
    retrySuffix: '.nochmal',
  },
  misleading: {
    inputs: ['failed-payments', 'errors', 'rejected'],
    between: 'orders.retry',
    output: 'payment-failed',
    extra: 'poison',
    deadLetters: 'invoices',
    log: 'orders.dlq',
    retrySuffix: '.DLT',
  },
}

export function topicsOf({ names }: Shape): TopicNames {
  return NAMES[names]
}

export function retryTopicOf(shape: Shape, topic: string): string {
  return topic + topicsOf(shape).retrySuffix
}

/** The table for the dead letters, or for the log of failures. */
export function failureTableOf({ names, bug }: Shape): string {
  if (names === 'other') return 'Ablage'
  return (bug === 'logs-id') === (names === 'usual') ? 'history' : 'dead_letters'
}
