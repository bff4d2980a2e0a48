// Finds an error of a service that is ignored, or input that is given up after its retries.
import { atCall } from '../dangers.ts'
import { atEachCall, callingKinds, moment, own } from '../moments.ts'
import { calls } from '../needs.ts'
import type { BatteryStep, Moment } from '../step.ts'

/** Longer than the usual limits of retries. */
const OUTAGE_MS = 30_000

export const serviceOutage: BatteryStep = {
  name: 'service-outage',
  summary:
    'A [service](chaos-run.md#services) has [a long outage](chaos-run.md#the-length-of-an-outage), and one of 3 s amid a burst of input. Then each call for an input is cut off in turn. A receiver also answers with 503. If a failed call leads to a send, such as a dead letter, a further attempt holds that send back and crashes the application.',
  needs: [calls],
  isQuick: true,
  usualSeconds: 30,
  holdsFailureSends: true,
  patterns: ['batch', 'partitions', 'key'],
  danger: atCall('a call for an input failed'),
  moments(subject) {
    const { services = [], receivers = [] } = subject
    const long = (name: string, params: { service?: string; status?: number }): Moment[] =>
      callingKinds(subject).map(({ kind, of }) => ({
        ...moment(name + of, 2, {
          ...own(subject, 'cut-service', { ...params, skip: 0 }),
          for: OUTAGE_MS,
        }),
        input: { kind, isLasting: true },
      }))
    return [
      // The outage of the first service that it calls would keep it from the others.
      ...(services[1]
        ? services.flatMap((service) => long(`a long outage of ${service}`, { service }))
        : long('a long outage of its service', {})),
      moment('an outage of its services', 3, own(subject, 'cut-service')),
      // Code that repeats a failed query may be wrong about a failed commit.
      ...atEachCall(subject, (call, skip) =>
        moment(`an outage at ${call}`, 1, { ...own(subject, 'cut-service', { skip }), for: 500 }),
      ).filter(({ input }) => input?.call !== 0),
      ...receivers.flatMap((service) =>
        long(`status 503 from ${service}`, { service, status: 503 }),
      ),
    ]
  },
  gaps: ({ unrelatedServices = [] }) => [
    unrelatedServices.length > 0 && {
      reason: 'the checked database may have no proxy, since its command names no service',
      gap: `failures of any database other than ${unrelatedServices.join(' and ')}`,
    },
  ],
}
