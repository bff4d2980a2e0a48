// The oldest Node that runs actorlog, which `engines` of the main package defines. An older one would fail somewhere
// within, at the first syntax or function that it lacks. So this file keeps to what old Nodes have.
import { MAIN, readManifest } from './workspaces.mjs'

/** Such as `26.14`. */
export const NODE_FLOOR = readManifest(MAIN).engines.node.replace('>=', '')

/** The bundle has the text of this function, so it uses nothing else of this file. */
function whyTooOld(/** @type {string} */ floor) {
  // Bun and Deno name a version of Node that says little about them. A part that they cannot run says so itself.
  if (process.versions.bun || process.versions.deno) return undefined
  const [major, minor] = process.versions.node.split('.').map(Number)
  const [majorMin, minorMin] = floor.split('.').map(Number)
  if (major > majorMin || (major === majorMin && minor >= minorMin)) return undefined
  return `actorlog needs Node ${floor} or later, and this is ${process.version}`
}

/** The same holds for this one. */
function exitWith(/** @type {string} */ line) {
  console.error(line)
  process.exit(1)
}

const checkWith = (/** @type {string} */ refusal) =>
  `{\nconst why = (${whyTooOld})('${NODE_FLOOR}')\nif (why) ${refusal}\n}`

/** The first statement of an export of a bundle. */
export const LIBRARY_CHECK = checkWith('throw new Error(why)')

/** The first statement of a bin of a bundle. */
export const PROGRAM_CHECK = checkWith(`(${exitWith})(why)`)

/** For the scripts of a checkout. */
export function expectNode() {
  const why = whyTooOld(NODE_FLOOR)
  if (why !== undefined) exitWith(why)
}
