// Ends the processes of a user's command, and tells that one has not started.

export { NotStartedError } from './not-started-error.ts'
export { ProcessGroup } from './process-group.ts'
