// Makes a checkout ready to run. Needs Node and npm, nothing else. As a program, it installs all and bundles.
import { bundle } from './bundle.mjs'
import { installAll, installMain } from './install.mjs'
import { restoreCheckout } from './restore.mjs'
import { workspaceFolders } from './workspaces.mjs'

/** Installs every package. The source and its tests need no more. */
export function readyToTest() {
  restoreManifests()
  installAll()
}

/** Installs every package, and bundles. */
export async function ready() {
  readyToTest()
  await bundle()
}

/** Installs only what a cluster needs, and bundles. */
export async function readyToStart() {
  restoreManifests()
  installMain()
  await bundle()
}

function restoreManifests() {
  for (const folder of ['', ...workspaceFolders()]) restoreCheckout(folder)
}

if (import.meta.main) await ready()
