// Apache Kafka's coordinators skip the marker of a partition whose leader is away (KAFKA-20734), and after a restart
// that of a partition which they do not know yet. The transaction then hangs there.
import { brokerParty, startAll } from '../again.ts'
import type { FaultKind } from '../fault.ts'

type SkippedMarkersParams = {
  readonly share: number
  readonly transactionalIds: string
}

/** Kills a broker just before it gets a marker, and starts it again at once. */
export const skippedMarkers: FaultKind<SkippedMarkersParams> = {
  id: 'P19',
  name: 'skipped-markers',
  family: 'process',
  budget: 'safe',
  summary:
    'The broker restarts just before it gets a transaction marker, and coordinators skip a `share` of its markers until it is back, as those of Apache Kafka do. That hits the transactional ids that contain `transactionalIds`.',
  aims: 'brokers',
  params: {
    share: { type: 'number', min: 0.2, max: 1, mild: 1 },
    transactionalIds: { type: 'choice', of: ['any'], mild: 'any', isOpen: true },
  },
  lasts: { msMin: 2000, msMax: 15000 },
  begin(world, fault) {
    const { share, transactionalIds } = fault.params
    const { processes } = world
    const brokers = fault.brokers()
    let victim: number | undefined
    let isKilled = false
    /** By marker, since a coordinator that has restarted asks again. */
    const fates = new Map<string, true | undefined>()
    const rule = world.markers?.add((marker) => {
      const { transactionalId, producerEpoch, topic, partition, leader } = marker
      const isAimed = transactionalIds === 'any' || transactionalId.includes(transactionalIds)
      if (!isAimed || !brokers.includes(leader)) return undefined
      if (victim === undefined && processes.state(leader) === 'running') {
        victim = leader
        world.later(0, () => {
          isKilled = true
          processes.kill(leader)
          startAll(world, [leader])
        })
      }
      const key = `${transactionalId} ${producerEpoch} ${topic} ${partition}`
      const isAway = leader === victim && (!isKilled || processes.state(leader) !== 'running')
      if (isAway && !fates.has(key)) fates.set(key, fault.random.next() < share || undefined)
      if (isAway) fault.fired(brokerParty(leader))
      return fates.get(key)
    })
    return () => {
      rule?.()
      startAll(world, victim === undefined ? [] : [victim])
    }
  },
}
