// Checks the user's application from the wire: a tap fills a history, which is judged against the final logs.

export {
  addressText,
  type DatabaseAddress,
  databaseAddress,
  type FileAddress,
  type MongoAddress,
  type ServerAddress,
} from '@actorlog/chaos/scenario'
export { CHECKS } from './checks/all.ts'
export {
  type CommandFailure,
  explainCommand,
  type InputStory,
  inputStories,
  mayAwaitShutdown,
  printedId,
} from './checks/command-failed.ts'
export { COMMANDS_SKIPPED } from './checks/doubts.ts'
export type {
  ApplicationFinding,
  CheckName,
  FaultOutcome,
  HarnessResults,
} from './checks/finding.ts'
export { type ArrayRows, arrayRowsOf, withArrayRows } from './database/array-rows.ts'
export { type Choice, choiceOf, lookOf, planLinesOf, whyWaiting } from './database/choice.ts'
export { unchecked, withoutExcused } from './database/excuses.ts'
export { findingsIn, tablesText, whereLooked } from './database/findings.ts'
export type { FoundStore } from './database/followed-tables.ts'
export { givenBy } from './database/given.ts'
export { countedIds, idAt, placeText } from './database/id-places.ts'
export { OwnChanges } from './database/own-changes.ts'
export {
  cellExpression,
  cellsQuery,
  fromClause,
  idsQuery,
  isParsedByReader,
  quoted,
  sumExpression,
} from './database/queries.ts'
export { reviewOf } from './database/review.ts'
export {
  type Cells,
  type Column,
  type Cursor,
  type Dialect,
  ROWS,
  type Sums,
  type Survey,
  type Table,
  type TableSurvey,
  tableName,
  withOldReferences,
} from './database/survey.ts'
export { httpWorkloadsOf } from './facts/accepted.ts'
export { backlogs, fedCount, inputTopics, judgedTopics, outputTopics } from './facts/backlog.ts'
export type { ApplicationEvidence } from './facts/evidence.ts'
export { FOR_NEW_TOPICS, firstFaultMs } from './facts/exposure.ts'
export { weakSends } from './facts/fault-purpose.ts'
export {
  type FeedRecord,
  feedCount,
  feedRecord,
  feedRecords,
  feedsOf,
  hasOwnValues,
} from './facts/feed.ts'
export { PATTERNS } from './facts/patterns.ts'
export { FILE_STEP, policyOf, type RunStep } from './facts/policy.ts'
export { whyKilledAtEnd } from './facts/progress.ts'
export type { FoundStores, RunPlan, TrialProgress } from './facts/run-plan.ts'
export { eventText } from './facts/story.ts'
export type { GoneRow, TableReview, TablesLook } from './facts/tables.ts'
export { idField } from './facts/unique-field.ts'
export { type Judgement, judge } from './report/judge.ts'
export { conclusiveCase, type JunitCase, junitXml } from './report/junit.ts'
export { passSummary } from './report/pass-summary.ts'
export { planLines, progressText } from './report/plan-text.ts'
export { type ApplicationReport, type CheckOutcome, reportOf } from './report/report.ts'
export { reportHtml, reportJunit } from './report/report-markup.ts'
export {
  findingLines,
  headlineOf,
  reportLines,
  scenarioLines,
  verdictLine,
} from './report/report-text.ts'
export {
  SECRET_LENGTH_MIN,
  Secrets,
  withoutPassword,
  withoutSecrets,
} from './report/secrets.ts'
export { shortReportLines, WHOLE_REPORT_HINT } from './report/short-report.ts'
export { type Judged, systemReport } from './report/system-report.ts'
export { qualifiedName, tablesWithoutResults } from './roles/declared.ts'
export type { HttpDoor, HttpRequest } from './run/inputs/http-requests.ts'
export { NO_TABLE } from './run/phases/baseline.ts'
export { conduct } from './run/phases/conduct.ts'
export {
  baselineState,
  commandsWaitEndMs,
  hasCaughtUp,
  hasFinding,
  hasFinished,
  suspectsLoss,
  waitEndMs,
} from './run/phases/waiting.ts'
export type {
  CommandResults,
  LogSource,
  RunWorld,
  Supervised,
  TableSearch,
} from './run/runner/application-world.ts'
export { withApplicationDefaults } from './run/setup/application-defaults.ts'
export { batteryFeeds, withAbortedRecords } from './run/setup/battery-feeds.ts'
export { BATTERY_PROPERTIES, hasBattery, type RunRequest, setUpRun } from './run/setup/run-setup.ts'
export { livePlan } from './run/setup/scenario-plan.ts'
export { BATTERY_STEPS, STEPS, standardBattery } from './run/steps/battery.ts'
export { batteryPart, type PartRequest } from './run/steps/parts.ts'
export { followStore, type StoreReader } from './run/stores/store-reader.ts'
export { ApplicationHistory, type HistoryOptions } from './tap/application-history.ts'
export type { Origin, RunEvent, Step, TopicPartition, WireEvent } from './tap/events.ts'
export { type FinalLog, FinalLogs, type LogBounds, type Row } from './tap/final-logs.ts'
export type { HttpOutcome } from './tap/http-ledger.ts'
export { jsonOf } from './tap/record-fields.ts'
export type { ContentDecoder } from './tap/record-summary.ts'
export { HARNESS_CLIENT_ID, type TappedConnection, WireTap } from './tap/wire-tap.ts'
