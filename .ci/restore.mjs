// Takes back what pack.mjs puts into a package's folder: after packing, or at the next build if that was interrupted.
import { existsSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { stderr } from 'node:process'
import { MAIN, ROOT } from './workspaces.mjs'

/** Where the checkout's package.json is kept while its package is packed. */
export const CHECKOUT_MANIFEST = '.package.checkout.json'
/** The same for the pages of the root, by their names. The package has other links in them. */
export const CHECKOUT_PAGES = {
  'README.md': '.readme.checkout.md',
  'CHANGELOG.md': '.changelog.checkout.md',
  docs: '.docs.checkout',
}

/** Restores a folder from the root, if it was changed for packing. */
export function restoreCheckout(folder, { wasInterrupted = true, root = ROOT } = {}) {
  const place = (name) => join(root, folder, name)
  if (!existsSync(place(CHECKOUT_MANIFEST))) return
  for (const name of folder === '' ? ['NOTICE'] : ['NOTICE', 'LICENSE']) {
    rmSync(place(name), { force: true })
  }
  for (const name of folder === MAIN ? ['CHANGELOG.md', 'docs', 'examples'] : []) {
    rmSync(place(name), { recursive: true, force: true })
  }
  // Since an interruption, somebody may have edited the package's files for the checkout's.
  const aside = wasInterrupted ? mkdtempSync(join(root, '.interrupted-pack-')) : undefined
  const keptFiles = { ...CHECKOUT_PAGES, 'package.json': CHECKOUT_MANIFEST }
  for (const [name, kept] of Object.entries(keptFiles)) {
    if (!existsSync(place(kept))) continue
    if (aside && existsSync(place(name))) renameSync(place(name), join(aside, name))
    rmSync(place(name), { recursive: true, force: true })
    renameSync(place(kept), place(name))
  }
  if (aside)
    stderr.write(`packing was interrupted: delete ${aside}, unless it has edits of yours\n`)
}
