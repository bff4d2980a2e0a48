// All checkers: one file each.

import { inconsistentOffset } from './c01-inconsistent-offset.ts'
import { lostWrite } from './c02-lost-write.ts'
import { ackedLost } from './c03-acked-lost.ts'
import { unseen } from './c04-unseen.ts'
import { duplicate } from './c05-duplicate.ts'
import { phantom } from './c06-phantom.ts'
import { resurrection } from './c07-resurrection.ts'
import { batchOrder } from './c08-batch-order.ts'
import { sendOrder } from './c09-send-order.ts'
import { pollGap } from './c10-poll-gap.ts'
import { pollOrder } from './c11-poll-order.ts'
import { offsetHole } from './c12-offset-hole.ts'
import { failedRead } from './c13-failed-read.ts'
import { abortedRead } from './c14-aborted-read.ts'
import { stableOffset } from './c15-stable-offset.ts'
import { tornTransaction } from './c16-torn-transaction.ts'
import { offsetsWithOutput } from './c22-offsets-with-output.ts'
import { zombieCommit } from './c23-zombie-commit.ts'
import { hangingTransaction } from './c25-hanging-transaction.ts'
import { offsetRegister } from './c26-offset-register.ts'
import { offsetBack } from './c27-offset-back.ts'
import { fencedCommit } from './c28-fenced-commit.ts'
import { singleOwner } from './c29-single-owner.ts'
import { resumePoint } from './c30-resume-point.ts'
import { assignmentComplete } from './c31-assignment-complete.ts'
import { generationOrder } from './c32-generation-order.ts'
import { listOffsetsLatest } from './c33-list-offsets.ts'
import { metadataSanity } from './c34-metadata-sanity.ts'
import { errorLegality } from './c35-error-legality.ts'
import { unexpectedFatal } from './c36-unexpected-fatal.ts'
import { compaction } from './c37-compaction.ts'
import { deletion } from './c38-deletion.ts'
import { replicasEqual } from './c39-replicas-equal.ts'
import { offsetForTime } from './c40-offset-for-time.ts'
import { keptBeginning } from './c41-kept-beginning.ts'
import { unfencedRead } from './c42-unfenced-read.ts'
import { producerSequence } from './c43-producer-sequence.ts'
import { committedKept } from './c44-committed-kept.ts'
import { missedMember } from './c45-missed-member.ts'
import { forgottenOffset } from './c46-forgotten-offset.ts'
import { ownSettings } from './c47-own-settings.ts'
import { earlyAnswer } from './c48-early-answer.ts'
import { unreadable } from './c49-unreadable.ts'
import { trueIndex } from './c50-true-index.ts'
import { newestRecord } from './c51-newest-record.ts'
import { epochEnd } from './c52-epoch-end.ts'
import { oneOwner } from './c53-one-owner.ts'
import { noRedelivery } from './c54-no-redelivery.ts'
import { oneHolder } from './c55-one-holder.ts'
import { noneSkipped } from './c56-none-skipped.ts'
import { deadLetterKept } from './c57-dead-letter-kept.ts'
import { deadLetterTrue } from './c58-dead-letter-true.ts'
import { oneCopy } from './c70-one-copy.ts'
import { revokedCommit } from './c71-revoked-commit.ts'
import { keptMember } from './c72-kept-member.ts'
import type { Checker } from './checker.ts'
import { convergence, coreLiveness } from './v01-convergence.ts'
import { availability, progress } from './v03-availability.ts'
import { livelock } from './v05-livelock.ts'
import { recovery } from './v06-recovery.ts'
import { staleness } from './v07-staleness.ts'
import { unanswered } from './v08-unanswered.ts'
import { undisturbed } from './v09-undisturbed.ts'
import { disconnectedMember } from './v10-disconnected-member.ts'

export type {
  Checker,
  Election,
  Evidence,
  ExcusedLoss,
  FaultSpan,
  FinalRead,
  GroupLog,
  RepeatedRequest,
  StoredBatch,
  StoredReplica,
  TopicSpan,
  WrongEntry,
} from './checker.ts'
export { hasOtherDisk, isCompacted, isCorruption } from './excuses.ts'
export { FINDINGS_MAX, type Finding } from './finding.ts'
export type {
  ConnectionEnd,
  ConnectionSpan,
  MemberRequest,
  Membership,
  MembershipEnd,
  Outage,
} from './membership-evidence.ts'

/** Every checker, by id. */
export const checkers: readonly Checker[] = [
  inconsistentOffset,
  lostWrite,
  ackedLost,
  unseen,
  duplicate,
  phantom,
  resurrection,
  batchOrder,
  sendOrder,
  pollGap,
  pollOrder,
  offsetHole,
  failedRead,
  abortedRead,
  stableOffset,
  tornTransaction,
  offsetsWithOutput,
  zombieCommit,
  hangingTransaction,
  offsetRegister,
  offsetBack,
  fencedCommit,
  singleOwner,
  resumePoint,
  assignmentComplete,
  generationOrder,
  listOffsetsLatest,
  metadataSanity,
  errorLegality,
  unexpectedFatal,
  compaction,
  deletion,
  replicasEqual,
  offsetForTime,
  keptBeginning,
  unfencedRead,
  producerSequence,
  committedKept,
  missedMember,
  forgottenOffset,
  ownSettings,
  earlyAnswer,
  unreadable,
  trueIndex,
  newestRecord,
  epochEnd,
  oneOwner,
  noRedelivery,
  oneHolder,
  noneSkipped,
  deadLetterKept,
  deadLetterTrue,
  oneCopy,
  revokedCommit,
  keptMember,
  convergence,
  coreLiveness,
  availability,
  progress,
  livelock,
  recovery,
  staleness,
  unanswered,
  undisturbed,
  disconnectedMember,
]
