// All invariants: one file each.
import type { Invariant } from './invariant.ts'
import { electionSafety } from './w01-election-safety.ts'
import { epochsGrow } from './w02-epochs-grow.ts'
import { order } from './w03-order.ts'
import { highWatermarkGrows } from './w04-high-watermark.ts'
import { logMatching } from './w05-log-matching.ts'
import { leaderCompleteness } from './w06-leader-completeness.ts'
import { candidateCompleteness } from './w07-candidate-completeness.ts'
import { quorumSuperset } from './w08-quorum-superset.ts'
import { strongIsr } from './w09-strong-isr.ts'
import { minimumIsr } from './w10-minimum-isr.ts'
import { consistentRead } from './w11-consistent-read.ts'
import { isrLegal } from './w12-isr-legal.ts'
import { metadataMatching } from './w13-metadata-matching.ts'
import { raftCommit } from './w14-raft-commit.ts'
import { producerReplay } from './w15-producer-replay.ts'
import { coordinatorReplay } from './w16-coordinator-replay.ts'
import { flushDiscipline } from './w18-flush-discipline.ts'
import { recoveryIdempotent } from './w19-recovery-idempotent.ts'
import { fetcherLegal } from './w20-fetcher-legal.ts'
import { noLeak } from './w21-no-leak.ts'
import { actorModel } from './w22-actor-model.ts'
import { laggingMember } from './w24-lagging-member.ts'
import { lonelyController } from './w25-lonely-controller.ts'
import { followedStart } from './w26-followed-start.ts'
import { missedNews } from './w27-missed-news.ts'
import { overdueAppend } from './w28-overdue-append.ts'
import { cleanStop } from './w29-clean-stop.ts'
import { minimumIsrApplied } from './w30-minimum-isr-applied.ts'
import { wholeEligible } from './w31-whole-eligible.ts'
import { backgroundWork } from './w32-background-work.ts'
import { stableRegion } from './w33-stable-region.ts'

export type {
  Acknowledged,
  Breach,
  DurableLog,
  Invariant,
  InvariantWatch,
  LeftLog,
  Loss,
  PartitionPlace,
  ReplacedFile,
  SampleMoment,
  Scene,
  Vote,
} from './invariant.ts'
export type {
  BatchView,
  BrokerTruth,
  BrokerView,
  FetcherView,
  ImageView,
  LogFacts,
  LogView,
  NamedPartition,
  PartitionTruth,
  ReopenedView,
  ReplicaView,
  ShardView,
  VoterView,
  WaitingAppendView,
  WaitingReadView,
} from './views.ts'

/** Every invariant, by id. */
export const invariants: readonly Invariant[] = [
  electionSafety,
  epochsGrow,
  order,
  highWatermarkGrows,
  logMatching,
  leaderCompleteness,
  candidateCompleteness,
  quorumSuperset,
  strongIsr,
  minimumIsr,
  consistentRead,
  isrLegal,
  metadataMatching,
  raftCommit,
  producerReplay,
  coordinatorReplay,
  flushDiscipline,
  recoveryIdempotent,
  fetcherLegal,
  noLeak,
  actorModel,
  laggingMember,
  lonelyController,
  followedStart,
  missedNews,
  overdueAppend,
  cleanStop,
  minimumIsrApplied,
  wholeEligible,
  backgroundWork,
  stableRegion,
]
export type { RereadRegion } from './invariant.ts'
