// The pages that quote benchmarks. Their text is written by hand, except for the regions between two marks.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../style/repository.ts'
import { PERFORMANCE_TABLES } from './performance-tables.ts'
import { readmeFigures } from './readme-figures.ts'

type Makers = Readonly<Record<string, () => string>>

const REGION = /<!-- figures: ([\w-]+) -->\n.*?<!-- \/figures -->/gs
const REGIONS: Readonly<Record<string, Makers>> = {
  'README.md': { summary: readmeFigures },
  'docs/reference/performance.md': PERFORMANCE_TABLES,
}

/** The text that each page should have, by its path from the root. */
export const figurePages: Makers = Object.fromEntries(
  Object.entries(REGIONS).map(([path, regions]) => [
    path,
    () => withRegions(readFileSync(join(ROOT, path), 'utf8'), regions),
  ]),
)

export function withRegions(page: string, regions: Makers): string {
  const found = [...page.matchAll(REGION)].map(([, name]) => name)
  const lost = Object.keys(regions).find((name) => !found.includes(name))
  if (lost !== undefined) throw new Error(`the page lacks the region ${lost}`)
  return page.replace(REGION, (_, name: string) => {
    const make = regions[name]
    if (make === undefined) throw new Error(`nothing generates the region ${name}`)
    return `<!-- figures: ${name} -->\n\n${make()}\n\n<!-- /figures -->`
  })
}
