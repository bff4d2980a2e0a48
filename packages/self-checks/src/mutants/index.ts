// All planted bugs and harmless changes, one file each.

import { reorderedLines } from './harmless/n01-reordered-lines.ts'
import { renamedState } from './harmless/n02-renamed-state.ts'
import { patientFetcher } from './harmless/n03-patient-fetcher.ts'
import { shortTail } from './harmless/n04-short-tail.ts'
import { fewShortcuts } from './harmless/n05-few-shortcuts.ts'
import { briefPatience } from './harmless/n06-brief-patience.ts'
import { frequentLook } from './harmless/n07-frequent-look.ts'
import { smallQueue } from './harmless/n08-small-queue.ts'
import { otherArithmetic } from './harmless/n09-other-arithmetic.ts'
import { moreHeartbeats } from './harmless/n10-more-heartbeats.ts'
import type { Mutant } from './mutant.ts'
import { earlyAnswer } from './planted/a01-early-answer.ts'
import { noTruncation } from './planted/a02-no-truncation.ts'
import { noComparison } from './planted/a03-no-comparison.ts'
import { loyalLeader } from './planted/a04-loyal-leader.ts'
import { lonelyCommit } from './planted/a05-lonely-commit.ts'
import { tornTail } from './planted/a06-torn-tail.ts'
import { lostWakeUp } from './planted/a07-lost-wake-up.ts'
import { earlyMember } from './planted/a08-early-member.ts'
import { rebornMember } from './planted/a09-reborn-member.ts'
import { falseFarewell } from './planted/a10-false-farewell.ts'
import { shortMemory } from './planted/a11-short-memory.ts'
import { uncountedNewcomer } from './planted/a12-uncounted-newcomer.ts'
import { eagerReader } from './planted/a13-eager-reader.ts'
import { secondVote } from './planted/a14-second-vote.ts'
import { forgetfulSurvivor } from './planted/a15-forgetful-survivor.ts'
import { briefTombstone } from './planted/a16-brief-tombstone.ts'
import { idleTombstone } from './planted/a17-idle-tombstone.ts'
import { untoldWatermark } from './planted/a18-untold-watermark.ts'
import { truncatedRegion } from './planted/a19-truncated-region.ts'
import { staleLogEnd } from './planted/a20-stale-log-end.ts'
import { replyBeforeSync } from './planted/b01-reply-before-sync.ts'
import { swapBeforeSync } from './planted/b02-swap-before-sync.ts'
import { unsyncedAppend } from './planted/b03-unsynced-append.ts'
import { answerBeforeSync } from './planted/b04-answer-before-sync.ts'
import { syncAgain } from './planted/b05-sync-again.ts'
import { canary } from './planted/c00-canary.ts'
import { removedStatic } from './planted/f01-removed-static.ts'
import { removedStaticConsumer } from './planted/f02-removed-static-consumer.ts'
import { otherConnection } from './planted/f03-other-connection.ts'
import { uncancelledGrace } from './planted/f04-uncancelled-grace.ts'
import { blamedClient } from './planted/f05-blamed-client.ts'
import { noGrace } from './planted/f06-no-grace.ts'
import { keptShareMember } from './planted/f07-kept-share-member.ts'
import { unnoticedPause } from './planted/f08-unnoticed-pause.ts'
import { skippingFetch } from './planted/f09-skipping-fetch.ts'
import { earlyHandover } from './planted/g01-early-handover.ts'
import { earlyTask } from './planted/g02-early-task.ts'
import { secondCopy } from './planted/g03-second-copy.ts'
import { staleCommit } from './planted/g04-stale-commit.ts'
import { unrepeatedTasks } from './planted/g05-unrepeated-tasks.ts'
import { falseSuccess } from './planted/l01-false-success.ts'
import { staleRecovery } from './planted/l02-stale-recovery.ts'
import { falseAbort } from './planted/l03-false-abort.ts'
import { skippedInput } from './planted/l04-skipped-input.ts'
import { earlyTell } from './planted/l05-early-tell.ts'
import { forgottenKey } from './planted/l06-forgotten-key.ts'
import { unparkedMessage } from './planted/l07-unparked-message.ts'
import { earlyOutput } from './planted/l08-early-output.ts'
import { keptTimer } from './planted/l09-kept-timer.ts'
import { uncommittedReply } from './planted/l10-uncommitted-reply.ts'
import { sharedState } from './planted/l11-shared-state.ts'
import { lostDeadLetter } from './planted/l12-lost-dead-letter.ts'
import { missedRetry } from './planted/l13-missed-retry.ts'
import { fastestSource } from './planted/l14-fastest-source.ts'
import { uncommittedTable } from './planted/l15-uncommitted-table.ts'
import { forgottenSpill } from './planted/l16-forgotten-spill.ts'
import { earlyTimer } from './planted/l17-early-timer.ts'
import { ignoredUpstream } from './planted/l18-ignored-upstream.ts'
import { abandonedHandler } from './planted/l19-abandoned-handler.ts'
import { failedPartition } from './planted/l20-failed-partition.ts'
import { blockingKey } from './planted/l21-blocking-key.ts'
import { unfencedAppend } from './planted/l22-unfenced-append.ts'
import { reusedEpoch } from './planted/l23-reused-epoch.ts'
import { forgottenFence } from './planted/l24-forgotten-fence.ts'
import { earlyTrim } from './planted/l25-early-trim.ts'
import { replayOrder } from './planted/l26-replay-order.ts'
import { lostReceive } from './planted/l27-lost-receive.ts'
import { checkpointAsks } from './planted/l28-checkpoint-asks.ts'
import { movedKeys } from './planted/l29-moved-keys.ts'
import { otherTarget } from './planted/l30-other-target.ts'
import { otherValue } from './planted/l31-other-value.ts'
import { otherAnswer } from './planted/l32-other-answer.ts'
import { newRefusal } from './planted/l33-new-refusal.ts'
import { lostRefusal } from './planted/l34-lost-refusal.ts'
import { shiftedDraws } from './planted/l35-shifted-draws.ts'
import { addedCall } from './planted/l36-added-call.ts'
import { missingCall } from './planted/l37-missing-call.ts'
import { blindCheck } from './planted/l38-blind-check.ts'
import { otherError } from './planted/l39-other-error.ts'
import { ignoredSeek } from './planted/l40-ignored-seek.ts'
import { pastCalls } from './planted/l41-past-calls.ts'
import { repeatedKey } from './planted/l42-repeated-key.ts'
import { unclearRemoval } from './planted/l43-unclear-removal.ts'
import { impatientRetry } from './planted/l44-impatient-retry.ts'
import { unreadSkip } from './planted/l45-unread-skip.ts'
import { unchangedLeader } from './planted/q01-unchanged-leader.ts'
import { lateDivergence } from './planted/q02-late-divergence.ts'
import { lonelyController } from './planted/q07-lonely-controller.ts'
import { stuckRebalance } from './planted/q08-stuck-rebalance.ts'
import { earlyTruncation } from './planted/q09-early-truncation.ts'
import { earlyLatest } from './planted/q11-early-latest.ts'
import { fencedLeader } from './planted/q12-fenced-leader.ts'
import { forgetfulSession } from './planted/q13-forgetful-session.ts'
import { fixedTimeouts } from './planted/q14-fixed-timeouts.ts'
import { unwrittenAccept } from './planted/s01-unwritten-accept.ts'
import { stolenLock } from './planted/s02-stolen-lock.ts'
import { archivedRelease } from './planted/s03-archived-release.ts'
import { forgottenDeadLetter } from './planted/s04-forgotten-dead-letter.ts'
import { neighborsCopy } from './planted/s05-neighbors-copy.ts'
import { forgottenAbort } from './planted/t01-forgotten-abort.ts'
import { dividedOutcome } from './planted/t02-divided-outcome.ts'
import { droppedOffsets } from './planted/t03-dropped-offsets.ts'
import { sharedEpoch } from './planted/t04-shared-epoch.ts'
import { skippedMarker } from './planted/t05-skipped-marker.ts'
import { unverifiedWrite } from './planted/t06-unverified-write.ts'

/** All of them, in the order of the table. */
export const mutants: readonly Mutant[] = [
  unchangedLeader,
  lateDivergence,
  lonelyController,
  stuckRebalance,
  earlyHandover,
  earlyTask,
  secondCopy,
  staleCommit,
  unrepeatedTasks,
  removedStatic,
  removedStaticConsumer,
  otherConnection,
  uncancelledGrace,
  blamedClient,
  noGrace,
  keptShareMember,
  unnoticedPause,
  skippingFetch,
  earlyTruncation,
  earlyLatest,
  fencedLeader,
  forgetfulSession,
  fixedTimeouts,
  forgottenAbort,
  dividedOutcome,
  droppedOffsets,
  sharedEpoch,
  skippedMarker,
  unverifiedWrite,
  unwrittenAccept,
  stolenLock,
  archivedRelease,
  forgottenDeadLetter,
  neighborsCopy,
  falseSuccess,
  staleRecovery,
  falseAbort,
  skippedInput,
  earlyTell,
  forgottenKey,
  unparkedMessage,
  earlyOutput,
  keptTimer,
  uncommittedReply,
  sharedState,
  lostDeadLetter,
  missedRetry,
  fastestSource,
  uncommittedTable,
  forgottenSpill,
  earlyTimer,
  ignoredUpstream,
  abandonedHandler,
  failedPartition,
  blockingKey,
  unfencedAppend,
  reusedEpoch,
  forgottenFence,
  earlyTrim,
  replayOrder,
  lostReceive,
  checkpointAsks,
  movedKeys,
  otherTarget,
  otherValue,
  otherAnswer,
  newRefusal,
  lostRefusal,
  shiftedDraws,
  addedCall,
  missingCall,
  blindCheck,
  otherError,
  ignoredSeek,
  pastCalls,
  repeatedKey,
  unclearRemoval,
  impatientRetry,
  unreadSkip,
  earlyAnswer,
  noTruncation,
  noComparison,
  loyalLeader,
  lonelyCommit,
  tornTail,
  lostWakeUp,
  earlyMember,
  rebornMember,
  falseFarewell,
  shortMemory,
  uncountedNewcomer,
  eagerReader,
  secondVote,
  forgetfulSurvivor,
  briefTombstone,
  idleTombstone,
  untoldWatermark,
  truncatedRegion,
  staleLogEnd,
  replyBeforeSync,
  swapBeforeSync,
  unsyncedAppend,
  answerBeforeSync,
  syncAgain,
  canary,
  reorderedLines,
  renamedState,
  patientFetcher,
  shortTail,
  fewShortcuts,
  briefPatience,
  frequentLook,
  smallQueue,
  otherArithmetic,
  moreHeartbeats,
]
