// What each command and route needs: errors, warnings, and the name of the program.
export { type ErrorDetail, ExplainedError, usageError } from './explained-error.ts'
export { ownCommand } from './own-command.ts'
export type { Warn } from './warn.ts'
