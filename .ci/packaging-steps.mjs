// Runs the programs that build the wheel and the jar, and ends the build with one message if a step fails.
import { spawnSync } from 'node:child_process'
import { exit, platform, stderr } from 'node:process'

const OUTPUT_BYTES_MAX = 16 << 20

/** Runs the program in that folder, and returns its stdout. */
export function outputOf(
  /** @type {string} */ folder,
  /** @type {string} */ program,
  /** @type {string[]} */ ...words
) {
  const options = { cwd: folder, encoding: 'utf8', maxBuffer: OUTPUT_BYTES_MAX }
  const isBatchFile = platform === 'win32' && ['mvn', 'npm'].includes(program)
  const { error, status, output } = isBatchFile
    ? spawnSync([program, ...words.map((it) => `"${it}"`)].join(' '), { ...options, shell: true })
    : spawnSync(program, words, options)
  if (error) fail(`this build needs ${program}, which did not run: ${error.message}`)
  if (status !== 0) fail(`${program} ${words.join(' ')} has failed:\n${output.join('')}`)
  return output[1]
}

/** @returns {never} */
export function fail(/** @type {string} */ message) {
  stderr.write(`${message}\n`)
  exit(1)
}
