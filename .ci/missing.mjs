// Which needs of a suite this machine lacks. As a program, it prints a line for each.
//
//   node .ci/missing.mjs test/compatibility/gallery/run full
import { spawnSync } from 'node:child_process'
import { basename, dirname, resolve } from 'node:path'
import { argv, stdout } from 'node:process'
import { NEEDS, SUITES } from './checks.mjs'

/** @param {readonly string[]} needs */
export function missing(needs) {
  return needs.filter((need) => spawnSync('bash', ['-c', NEEDS[need].probe]).status !== 0)
}

/** @param {string} need */
export function reasonOf(need) {
  const { what, debian } = NEEDS[need]
  return `this machine lacks ${what}${debian === undefined ? '' : ` (apt-get install ${debian})`}`
}

if (basename(argv[1] ?? '') === 'missing.mjs') {
  const folder = basename(dirname(resolve(argv[2])))
  const own = SUITES.filter((suite) => suite.folder === folder)
  const suite = own.find(({ name }) => name === [folder, ...argv.slice(3)].join(' ')) ?? own[0]
  if (suite === undefined) throw new Error(`${folder} has no row in .ci/checks.mjs`)
  for (const need of missing(suite.needs)) stdout.write(`${reasonOf(need)}\n`)
}
