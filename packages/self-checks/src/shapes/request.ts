// What a user would write to check a shape: the options of `chaos run`, as the scenario that they stand for.

import type { RunRequest, RunStep } from '@actorlog/chaos-run'
import { wholeCatalogue } from '@actorlog/simulator/swarm'
import { hasTopicBetween, inputTopicsOf, kindName } from './model-service.ts'
import type { Shape } from './shape.ts'
import { retryTopicOf, topicsOf } from './topic-names.ts'

/** The command that reads the table of a pipeline's last program. */
export const INVOICES = 'psql "$DATABASE_URL" -f invoices.sql'

/** The variable of the service that a shape calls. */
export function variableOf({ output }: Shape): string {
  return output === 'api' ? 'PAYMENTS_URL' : 'DATABASE_URL'
}

/** A mere consumer needs a file, or its lack of output is taken for a mistake. */
export function requestOf(shape: Shape, seed: number, step?: RunStep): RunRequest {
  const { input, output, layout, instances, kinds } = shape
  const query = 'psql "$DATABASE_URL"'
  const hasRows = output === 'rows' || output === 'outbox'
  const values = Array.from(
    { length: kinds },
    (_, at) => `{"id":"o-{{n}}","type":"${kindName(at)}","amount":{{random}}}`,
  )
  const body = '{"id":"{{id}}","n":{{n}},"amount":{{random}}}'
  const isPipeline = layout === 'pipeline'
  const names = ['front', 'back', ...(isPipeline ? ['billing'] : [])]
  const applications = names.map((name) => ({ name, command: name, instances }))
  const queries = [query, ...(isPipeline ? [INVOICES] : [])]
  const stores = queries.map((stored) => ({ to: { stored } }))
  const file = layout !== 'alone' ? { applications } : instances > 1 && { instances }
  const scenario: RunRequest['scenario'] = {
    ...file,
    cluster: { brokers: shape.brokers },
    ...(kinds > 1 && {
      workloads: [{ kind: 'feed', params: { topic: topicsOf(shape).inputs[0], values } }],
    }),
    ...(input === 'http' && {
      workloads: [{ kind: 'http', params: { url: 'http://127.0.0.1:{{port}}/orders', body } }],
      // The web API promises at-least-once delivery, and its producer is not idempotent.
      accept: ['duplicated-by-retry'],
    }),
    ...((hasRows || output === 'total') && { services: [{ env: variableOf(shape) }] }),
    ...(shape.tables !== 'none' && { databases: [{ env: variableOf(shape) }] }),
    ...(hasRows && shape.tables === 'none' && !shape.hidesOutbox && { expect: stores }),
    // A lease lets later inputs pass, which only a file can allow.
    ...(shape.hidesOutbox &&
      input === 'topic' && {
        expect: inputTopicsOf(shape).map((from) => ({
          ...{ from, to: topicsOf(shape).output },
          // The keys of a feed with kinds are not its ids.
          ...(kinds > 1 && { by: 'value.id' }),
        })),
      }),
    ...(output === 'total' && { totals: [{ command: query }] }),
    ...(output === 'api' && { expect: [{ to: { receiver: variableOf(shape) } }] }),
  }
  const topics = [
    ...inputTopicsOf(shape),
    ...(shape.onFailure === 'retry-topic'
      ? inputTopicsOf(shape).map((each) => retryTopicOf(shape, each))
      : []),
    ...(shape.bug === 'logs-id' ? [topicsOf(shape).log] : []),
    ...(shape.onFailure === 'exit' ? [] : [topicsOf(shape).deadLetters]),
    ...(shape.extra === 'none' ? [] : [topicsOf(shape).extra]),
    ...(hasTopicBetween(shape) ? [topicsOf(shape).between] : []),
    ...(output === 'topic' || output === 'outbox' ? [topicsOf(shape).output] : []),
  ]
  const compile = { catalogue: wholeCatalogue, seed: String(seed) }
  return {
    scenario,
    hasFile: file !== false || output === 'none',
    step,
    topics,
    compile,
    restart: false,
  }
}
