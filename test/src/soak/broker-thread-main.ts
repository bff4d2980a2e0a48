// The entry of a broker's thread in the soak: the runtime's own, after a planted leak and the answers about memory.
import process from 'node:process'
import { plant } from '@actorlog/self-checks/source-hooks'
import { PLANT_VARIABLE, PLANTED_LEAKS } from './planted-leaks.ts'
import { serveMemory } from './thread-memory.ts'

const ROOT = new URL('../../../', import.meta.url)

const edits = PLANTED_LEAKS[process.env[PLANT_VARIABLE] ?? ''] ?? []
const countMissing = plant(edits)
serveMemory(() => countMissing() === 0)
await import(new URL('runtime/src/threads/worker-main.ts', ROOT).href)
