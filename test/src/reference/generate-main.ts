// Writes the generated pages of docs/reference, and the figures of benchmarks; with --check it only says whether they
// are current.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../style/repository.ts'
import { apiPage } from './api-page.ts'
import { commandsPage } from './commands-page.ts'
import { errorsPage } from './errors-page.ts'
import { faultsPage } from './faults-page.ts'
import { figurePages } from './figures/pages.ts'
import { limitsPage } from './limits-page.ts'
import { scenarioPage } from './scenario-page.ts'
import { settingsPage } from './settings-page.ts'
import { stepsPage } from './steps-page.ts'

const pages = {
  api: apiPage,
  commands: commandsPage,
  errors: errorsPage,
  faults: faultsPage,
  limits: limitsPage,
  scenario: scenarioPage,
  settings: settingsPage,
  steps: stepsPage,
}

for (const [name, make] of Object.entries(pages))
  writeOrCheck(join(ROOT, 'docs/reference', `${name}.md`), await make())
for (const [path, make] of Object.entries(figurePages)) writeOrCheck(join(ROOT, path), make())

function writeOrCheck(path: string, text: string): void {
  if (!process.argv.includes('--check')) writeFileSync(path, text)
  else if (!existsSync(path) || readFileSync(path, 'utf8') !== text) {
    process.stderr.write(`${path} is not current\n`)
    process.exitCode = 1
  }
}
