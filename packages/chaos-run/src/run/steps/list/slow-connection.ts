// Makes transactions commit out of order.
import { amidTraffic } from '../dangers.ts'
import { callingKinds, moment, own } from '../moments.ts'
import { calls, need } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

/** A response is later than the usual poll of an outbox, as long as all those for an input stay within `all`. */
const SLOW_MS = { response: 1_200, least: 100, all: 6_000 }

export const slowConnection: BatteryStep = {
  name: 'slow-connection',
  summary:
    'One connection to a service gets its responses up to 1.2 s late, while further inputs pass it on other connections. That finds an outbox relay that goes on from the highest id which it has sent.',
  needs: [
    calls,
    need(({ roundTrips = 0 }) => roundTrips > 1, 'the application makes one call for an input'),
  ],
  isQuick: true,
  danger: amidTraffic('a connection was slow'),
  moments: (subject) =>
    callingKinds(subject)
      .filter(({ count }) => count > 1)
      .map(({ kind, count, of }) => {
        const share = Math.max(SLOW_MS.least, Math.floor(SLOW_MS.all / count))
        const ms = Math.min(SLOW_MS.response, share)
        // The response to the last call comes after the commit.
        const forMs = Math.min(ms * (count - 1), SLOW_MS.all)
        const slow = { ...own(subject, 'slow-service', { ms, connections: 1 }), for: forMs }
        return { ...moment(`a slow connection${of}`, forMs / 1_000, slow), input: { kind } }
      }),
}
