// The work that Kafka's scripts share with our own commands.
export { codeOf } from './commands/acl-check.ts'
export { storedAclWarnings } from './commands/acl-warnings.ts'
export { chosenBy } from './commands/group-seek.ts'
export { readOffsetsFile } from './partitions/offsets-file.ts'
export { ageMs, goalOf } from './partitions/seek-goal.ts'
export { outcomesOf } from './records/send-records.ts'
