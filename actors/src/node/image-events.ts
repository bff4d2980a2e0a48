// The metadata changes that operators care about: elections, in-sync sets, brokers. Only one broker reports each event:
// the partition's leader, or its last one.
import { delta, type MetadataImage, NO_LEADER } from '@actorlog/metadata'

export type ImageEvent = Readonly<Record<string, unknown>>

/** Events of the step from one image to the next, as broker `id` reports them, and counts them. */
export function imageEvents(
  before: MetadataImage,
  after: MetadataImage,
  id: number,
  count: (name: string) => void,
): ImageEvent[] {
  const events: ImageEvent[] = []
  const changes = delta(before, after)
  for (const { before: was, after: is } of changes.topics.values()) {
    if (was === undefined || is === undefined) continue
    for (let partition = 0; partition < was.partitions.length; partition++) {
      const old = was.partitions[partition]
      const now = is.partitions[partition]
      if (old === undefined || now === undefined || old === now) continue
      const teller = now.leader === NO_LEADER ? old.leader : now.leader
      if (teller !== id) continue
      const { name: topic } = is
      if (old.leader !== now.leader) {
        const { leader, leaderEpoch } = now
        if (leader === id) count('leader.elections')
        if (leader === id && now.recovering) count('leader.unclean_elections')
        events.push({
          event: 'election',
          topic,
          partition,
          from: old.leader,
          to: leader,
          leaderEpoch,
        })
      }
      if (old.isr.join() !== now.isr.join()) {
        const { isr, replicas } = now
        if (old.isr.some((member) => !isr.includes(member))) count('isr.shrinks')
        // A new leader that enters an empty set has not caught up with anybody.
        const hasGrown = old.leader === id && isr.some((member) => !old.isr.includes(member))
        if (hasGrown) count('isr.expands')
        events.push({ event: 'isr', topic, partition, isr, replicas: replicas.length })
      }
    }
  }
  for (const [broker, { before: was, after: is }] of changes.brokers) {
    if (broker !== id || is === undefined || was?.fenced === is.fenced) continue
    events.push({ event: 'broker', broker, state: is.fenced ? 'fenced' : 'up' })
  }
  return events
}
