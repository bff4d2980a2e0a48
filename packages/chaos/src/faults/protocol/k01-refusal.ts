// A broker refuses a request without having executed it.

import { type ErrorName, errorCodes } from '@actorlog/protocol'
import type { FaultKind } from '../fault.ts'
import { callRule } from './call-rule.ts'
import { withEach } from './rewrite.ts'

type RefusalParams = {
  readonly error: string
  readonly first?: string
}

/** Answers with an error instead of executing the request. */
export const refusal: FaultKind<RefusalParams> = {
  id: 'K01',
  name: 'refusal',
  family: 'protocol',
  budget: 'safe',
  summary:
    'The broker answers a request with `error`, without executing it. With `first`, each broker executes its first request, and answers it with that error.',
  aims: 'calls',
  params: {
    error: {
      type: 'choice',
      of: [
        'NOT_LEADER_OR_FOLLOWER',
        'REQUEST_TIMED_OUT',
        'UNKNOWN_TOPIC_OR_PARTITION',
        'NOT_ENOUGH_REPLICAS',
        'KAFKA_STORAGE_ERROR',
        'LEADER_NOT_AVAILABLE',
      ],
      also: Object.keys(errorCodes).filter((name) => name !== 'NONE'),
      mild: 'REQUEST_TIMED_OUT',
    },
  },
  optionalParams: {
    first: {
      type: 'choice',
      of: ['NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'REQUEST_TIMED_OUT'],
      mild: 'REQUEST_TIMED_OUT',
    },
  },
  lasts: { msMin: 200, msMax: 15000 },
  begin(world, fault) {
    const errorCode = errorCodes[fault.params.error as ErrorName]
    const { first } = fault.params
    const executed = new Set<number>()
    return callRule(world, fault, ({ broker }) => {
      if (first === undefined || executed.has(broker)) return { type: 'refuse', errorCode }
      executed.add(broker)
      return { type: 'alter', change: withEach('errorCode', errorCodes[first as ErrorName]) }
    })
  },
}
