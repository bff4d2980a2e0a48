// The objects of a processor's records die young, also if V8 has marked the heap during the first records. Where one of
// their literals is pretenured, a record leaves 300 bytes or more in the old generation.
import { execFileSync } from 'node:child_process'
import { execPath } from 'node:process'
import { fileURLToPath } from 'node:url'
import t from 'tap'

t.setTimeout(600_000)

const program = fileURLToPath(new URL('fixtures/record-allocation.ts', import.meta.url))
// V8 pretenures only while the young generation has its full size.
const flags = ['--min-semi-space-size=16', '--max-semi-space-size=16']

for (const load of ['map', 'by-key']) {
  const measured = JSON.parse(`${execFileSync(execPath, [...flags, program, 'promoted', load])}`)
  t.ok(measured[load] < 150, `${load}: ${measured[load]} bytes a record`)
}
