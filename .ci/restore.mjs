// Takes back what pack.mjs puts into a package's folder: after packing, or at the next build if that was interrupted.
import { existsSync, renameSync, rmSync } from 'node:fs'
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
export function restoreCheckout(folder, { wasInterrupted = true } = {}) {
  const place = (name) => join(ROOT, folder, name)
  if (!existsSync(place(CHECKOUT_MANIFEST))) return
  for (const name of folder === '' ? ['NOTICE'] : ['NOTICE', 'LICENSE']) {
    rmSync(place(name), { force: true })
  }
  for (const name of folder === MAIN ? ['CHANGELOG.md', 'docs', 'examples'] : []) {
    rmSync(place(name), { recursive: true, force: true })
  }
  for (const [name, kept] of Object.entries(CHECKOUT_PAGES)) {
    if (!existsSync(place(kept))) continue
    if (wasInterrupted && existsSync(place(name))) setAside(place(name))
    rmSync(place(name), { recursive: true, force: true })
    renameSync(place(kept), place(name))
  }
  renameSync(place(CHECKOUT_MANIFEST), place('package.json'))
}

/** Since the interruption, somebody may have edited the package's page for the checkout's. */
function setAside(path) {
  const aside = `${path}.packed-${Date.now()}`
  renameSync(path, aside)
  stderr.write(`packing was interrupted: delete ${aside}, unless it has edits of yours\n`)
}
