// What the witness records about a run: losses excused by faults, and the lifetimes of topics.

import { EMPTY_IMAGE, type MetadataImage } from '@actorlog/metadata'
import type { ExcusedLoss } from '@actorlog/simulator-checkers/checkers'
import t from 'tap'
import { drawPlan } from '../swarm/index.ts'
import type { DiskHarm, DiskPart } from '../world/parts.ts'
import type { SeenReplica } from './actor-reports.ts'
import { SimScene } from './sim-scene.ts'

const place = { topicId: 'id-of-passing', partition: 0 }

function imageOf(endOffset: number, ...topicIds: readonly string[]): MetadataImage {
  let { topics } = EMPTY_IMAGE
  for (const id of topicIds) topics = topics.set(id, { id, name: 'passing', partitions: [] })
  return {
    ...EMPTY_IMAGE,
    endOffset,
    topics,
    topicIds: EMPTY_IMAGE.topicIds.set('passing', topicIds[0] ?? ''),
  }
}

/** A partition on three brokers, where the disk of broker 2 suffered this harm. */
function scene(harm: DiskHarm, excused: readonly ExcusedLoss[] = [], forgetful?: number) {
  let nowUs = 0
  const disks: Partial<DiskPart> = {
    harm: (broker) => (broker === 2 ? harm : 'none'),
    isQuorumForgetful: (broker) => broker === forgetful,
    excused,
  }
  const made = new SimScene({
    plan: drawPlan('1', { brokers: 3 }),
    disks: disks as DiskPart,
    heldBytes: () => 0,
    nowUs: () => nowUs++,
  })
  made.imageSeen(imageOf(1, place.topicId))
  for (const broker of [1, 2, 3]) {
    const view = { ...place, topic: 'passing', broker, leaderEpoch: 0 } as SeenReplica
    made.replicaSeen({ inspect: () => view }, view, undefined)
  }
  if (harm === 'synced') made.diskDamaged(2, '/broker-2/passing-0/00000000000000000000.log')
  if (forgetful !== undefined) made.diskDamaged(forgetful, '/broker-3/quorum-state')
  return made
}

const any = { fromOffset: 0, toOffset: 3 }

t.test(
  'a lost disk excuses its own broker, and others only if no replica has the records',
  async (t) => {
    t.notOk(
      scene('refused').isExcused(place, { ...any, lacking: 2 }),
      'a failed call loses nothing',
    )
    const power = scene('unsynced')
    t.ok(power.isExcused(place, { ...any, lacking: 2 }), 'it may not have noticed yet')
    t.notOk(power.isExcused(place, { ...any, lacking: 1 }))
    t.notOk(power.isExcused(place, any), 'the others have all records')
    const loss = { topic: 'passing', partition: 0, fromOffset: 0, toOffset: 3, faults: ['F1'] }
    t.ok(scene('unsynced', [loss]).isExcused(place, any))
    t.notOk(scene('unsynced', [{ ...loss, partition: 1 }]).isExcused(place, any))
    t.notOk(scene('unsynced', [{ ...loss, topicId: 'of an earlier topic' }]).isExcused(place, any))
    t.ok(scene('synced').isExcused(place, any), 'damage may have been replicated')
    t.ok(scene('none', [], 3).isExcused(place, any), "a voter's disk was affected")
  },
)

t.test('a topic exists until a later metadata image lacks it', async (t) => {
  const made = scene('none')
  made.imageSeen(imageOf(2, 'another'))
  made.imageSeen(imageOf(1))
  const [first, second] = made.topicSpans.all
  t.match(first, { topic: 'passing', topicId: place.topicId })
  t.equal(first?.untilUs, second?.fromUs)
  t.match(second, { topicId: 'another', untilUs: undefined })
})
