// Writes docs/reference/commands.md; with --check it only says whether that is current.

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { commandsPage } from './commands-page.ts'

const path = fileURLToPath(new URL('../../../../../docs/reference/commands.md', import.meta.url))
const page = await commandsPage()

if (!process.argv.includes('--check')) writeFileSync(path, page)
else if (!existsSync(path) || readFileSync(path, 'utf8') !== page) {
  process.stderr.write(`${path} is not current\n`)
  process.exitCode = 1
}
