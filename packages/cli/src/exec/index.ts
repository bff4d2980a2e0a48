// The parts of `exec` that its forms with containers share.

export { brokerLog } from './broker-log.ts'
export { ContainerOutcomes, type ContainerSummary, summaryOf } from './container-outcomes.ts'
export { execOutput } from './exec-output.ts'
export { runCommand, stdinClosed } from './run-command.ts'
export { outcomeTeller } from './tell-outcome.ts'
