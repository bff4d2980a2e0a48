// The parts of `start` that a container runs.

export { gatherSettings, type SettingFlags } from './gathered-settings.ts'
export type { Ready } from './messages.ts'
export { createAtStart } from './provision.ts'
export type { RunNotes } from './run-notes.ts'
export type { StartOptions } from './start-options.ts'
