// What is sent to an entity and back.

export { type AskLog, askName, type SentAsk, SentAsks } from './ask-log.ts'
export {
  AskNumbers,
  differentAskError,
  isNumberRefusal,
  type MadeAsk,
  numberRefusal,
} from './ask-numbers.ts'
export {
  type Acceptance,
  type Command,
  commandIn,
  DELETION,
  type Deadlock,
  decodeEnvelope,
  type EntityPlace,
  encodeCommand,
  type Invocation,
  invocationIn,
  labelOf,
  type Probe,
} from './envelopes.ts'
export {
  CHAIN_MAX,
  checkName,
  checkSize,
  EFFECT_BYTES_MAX,
  EFFECTS_MAX,
  ID_BYTES_MAX,
  MAILBOX_MAX,
  NAME_BYTES_MAX,
  OPEN_CALL_BYTES_MAX,
  OPEN_CALLS_MAX,
  RETRY_MS,
  VALUE_BYTES_MAX,
  WAITING_BYTES_MAX,
  WAITING_MAX,
} from './limits.ts'
export {
  decodeLineage,
  isFollowed,
  type Lineage,
  lineageIn,
  lineageWarning,
  lostIn,
  type NamedWay,
  ORIGIN,
  passedThrough,
} from './lineage.ts'
export {
  decodeLineageProgress,
  type LineageProgress,
  mayHaveLeft,
  withCommit,
} from './lineage-progress.ts'
export { asMistake, isMistake } from './mistakes.ts'
export { callStart } from './operations.ts'
export {
  askLogIn,
  decodeOutcome,
  errorOutcome,
  isFailure,
  redactedError,
  resultOutcome,
  shortened,
  storedThrown,
  summaryOf,
  summaryWithCauses,
} from './outcomes.ts'
export {
  type EntityCallOptions,
  type EntityDefinition,
  type EntityRef,
  refOf,
  type Sender,
  type Target,
} from './ref.ts'
export { checkArguments, envelopeOf, inboxRecordOf, type Told } from './tells.ts'
export {
  checkKind,
  type Kind,
  kindOfInbox,
  namesOf,
  partitionOf,
  prepareForCalls,
  prepareKind,
  WORKFLOW_PREFIX,
} from './topics.ts'
export {
  checkRun,
  RESULT_BYTES_MAX,
  type SignalValue,
  signalMessage,
  storedValue,
  TOKEN_LENGTH,
  type ToldWorkflow,
  toldWorkflowOf,
  type ValueArgument,
  type WorkflowDefinition,
} from './workflow-tells.ts'
