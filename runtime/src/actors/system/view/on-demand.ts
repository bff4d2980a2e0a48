// What only a system needs that somebody looks at, or whose thread is blocked.
export { readBlocked, saveOutput } from './blocker.ts'
export { SystemReader } from './system-reader.ts'
