// The bytes that a record allocates on its way through the client and through a processor. The limits lie a third
// above what is measured on Node 26, so that a further copy of each record fails.
import { execFileSync } from 'node:child_process'
import { execPath } from 'node:process'
import { fileURLToPath } from 'node:url'
import t from 'tap'

t.setTimeout(600_000)

const BYTES_MAX = {
  read: 600,
  'read-write': 700,
  'same-headers': 1150,
  map: 3250,
  'by-key': 3500,
  'by-new-key': 8000,
}

// What is optimized allocates less, and with this flag that depends on the count of calls, not on the machine.
const program = fileURLToPath(new URL('fixtures/record-allocation.ts', import.meta.url))
const measured = JSON.parse(`${execFileSync(execPath, ['--no-concurrent-recompilation', program])}`)

for (const [load, most] of Object.entries(BYTES_MAX))
  t.ok(measured[load] > 100 && measured[load] < most, `${load}: ${measured[load]} bytes a record`)
