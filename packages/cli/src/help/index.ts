// All commands with their help, for the reference and for tests of each command.

export { commandTable } from '../command-table.ts'
export { commonCommand, commonNotes, helpSections, helpTextOf, partsOf } from './command-help.ts'
export { allCommands } from './command-tree.ts'
export type { HelpSection } from './help-text.ts'
