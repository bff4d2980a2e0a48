// Writes faults.md and steps.md in docs/reference; with --check it only says whether they are current.

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { stepsPage } from './chaos-run/steps-page.ts'
import { faultsPage } from './live/faults-page.ts'

for (const [name, page] of Object.entries({ faults: faultsPage(), steps: stepsPage() })) {
  const path = fileURLToPath(new URL(`../../../docs/reference/${name}.md`, import.meta.url))
  if (!process.argv.includes('--check')) writeFileSync(path, page)
  else if (!existsSync(path) || readFileSync(path, 'utf8') !== page) {
    process.stderr.write(`${path} is not current\n`)
    process.exitCode = 1
  }
}
