// A: what only a run with the user's application has. Each has a file in chaos-run/src/run/faults/performers; a
// world alone has nothing for them to act on, so they never fire there.
import type { AnyFaultKind, ParamRange } from '../fault.ts'
import { REQUEST_SETS, SURVIVABLE_ERRORS } from './survivable-errors.ts'

const NAME: ParamRange = { type: 'choice', of: [], mild: '', isOpen: true }
const OF_APPLICATION = {
  family: 'application',
  budget: 'safe',
  aims: 'cluster',
  begin: () => undefined,
} as const
const OF_SERVICE = {
  ...OF_APPLICATION,
  optionalParams: { service: NAME },
  lasts: { msMin: 1000, msMax: 5000 },
} as const

function choice(of: readonly string[]): ParamRange {
  return { type: 'choice', of: [...new Set(of)], mild: of[0] ?? '' }
}

/** That of the fault `duplicate-event`. */
export const DUPLICATE_EVENT_ID = 'A09'

/** All kinds of the family. */
export const applicationFaults: readonly AnyFaultKind[] = [
  {
    ...OF_APPLICATION,
    id: 'A01',
    name: 'deployment',
    summary:
      'One instance after another gets SIGTERM, and SIGKILL after `graceMs`, and is started again.',
    params: { graceMs: { type: 'number', min: 5000, max: 30000, mild: 30000 } },
    lasts: 'once',
  },
  {
    ...OF_APPLICATION,
    id: 'A02',
    name: 'add-partitions',
    summary: 'Each fed topic, or only `topic`, gets `count` more partitions.',
    params: { count: { type: 'number', min: 1, max: 3, mild: 1 } },
    optionalParams: { topic: NAME },
    lasts: 'once',
  },
  {
    ...OF_SERVICE,
    id: 'A03',
    name: 'cut-service',
    summary:
      "The application's connections to a service are reset, so no call reaches it. `skip` calls pass first. With `status`, each call gets that HTTP status instead.",
    params: {},
    optionalParams: {
      ...OF_SERVICE.optionalParams,
      skip: { type: 'number', min: 0, max: 4, mild: 0 },
      status: { type: 'number', min: 400, max: 599, mild: 503 },
    },
  },
  {
    ...OF_SERVICE,
    id: 'A04',
    name: 'slow-service',
    summary:
      'The responses of a service arrive `ms` late; with `connections`, only on so many connections, so that the work on others overtakes theirs.',
    params: { ms: { type: 'number', min: 100, max: 10000, mild: 100 } },
    optionalParams: {
      ...OF_SERVICE.optionalParams,
      connections: { type: 'number', min: 1, max: 4, mild: 1 },
    },
  },
  {
    ...OF_SERVICE,
    id: 'A05',
    name: 'lose-service-response',
    summary:
      'A service executes a call, and the connection is reset before its response; `skip` responses pass between two that are lost.',
    params: { skip: { type: 'number', min: 0, max: 4, mild: 4 } },
  },
  {
    ...OF_APPLICATION,
    id: 'A06',
    name: 'request-errors',
    summary:
      "The application's requests get each error that Kafka can return to them and a client must survive, once; `requests`, `api` and `error` narrow that.",
    params: {},
    optionalParams: {
      requests: choice(REQUEST_SETS),
      api: choice(SURVIVABLE_ERRORS.map(({ api }) => api)),
      error: choice(
        SURVIVABLE_ERRORS.flatMap(({ outcomes }) =>
          outcomes.flatMap(({ how, name }) => (how === 'real' ? [] : name)),
        ),
      ),
    },
    lasts: 'once',
  },
  {
    ...OF_APPLICATION,
    id: 'A07',
    name: 'expiry',
    summary:
      'Time passes on the brokers, as `of` says: a day while the application is down (offsets), 8 days without input (producers), or an hour within a transaction (transactions).',
    params: { of: choice(['offsets', 'producers', 'transactions']) },
    lasts: 'once',
  },
  {
    ...OF_SERVICE,
    id: 'A08',
    name: 'fail-service-statement',
    summary:
      'After `skip` calls, one statement that reads or writes rows fails: with a deadlock in PostgreSQL, and with a lock timeout in MySQL and MongoDB. The connection stays open. It must not use TLS or compression.',
    params: { skip: { type: 'number', min: 0, max: 4, mild: 0 } },
  },
  {
    ...OF_APPLICATION,
    id: DUPLICATE_EVENT_ID,
    name: 'duplicate-event',
    summary:
      'Each feed that has a key for each record writes a finished record again, at a new offset.',
    params: {},
    lasts: 'once',
  },
]

/** Whether it acts on the `services` of a scenario. */
export function isServiceFault({ optionalParams = {} }: AnyFaultKind): boolean {
  return 'service' in optionalParams
}
export {
  type ApiOutcomes,
  ERROR_STEPS,
  type Outcome,
  outcomesOf,
  type RequestFields,
  type RequestSet,
  SURVIVABLE_ERRORS,
} from './survivable-errors.ts'
