// wheel-contents.mjs FOLDER: what the Python wheel holds besides Python. It builds the checkout, puts Node into that
// empty folder, and prints one line of JSON for packages/python/hatch_build.py.
import { argv, stdout } from 'node:process'
import { GLIBC_MINOR, nodeFiles, PLATFORM } from './node-files.mjs'
import { fail } from './packaging-steps.mjs'
import { programFiles } from './program-files.mjs'

/** The oldest systems are those of Node 26. It needs macOS 13.5, but pip takes no such tag with a minor version. */
const TAGS = {
  'linux-x64': `manylinux_2_${GLIBC_MINOR}_x86_64`,
  'linux-arm64': `manylinux_2_${GLIBC_MINOR}_aarch64`,
  'linux-x64-musl': 'musllinux_1_2_x86_64',
  'linux-arm64-musl': 'musllinux_1_2_aarch64',
  'darwin-x64': 'macosx_13_0_x86_64',
  'darwin-arm64': 'macosx_13_0_arm64',
  'win32-x64': 'win_amd64',
  'win32-arm64': 'win_arm64',
}

const tag = TAGS[PLATFORM] ?? fail(`actorlog has no wheel for ${PLATFORM}`)
// patchelf is among the build's requirements in pyproject.toml.
const files = { ...nodeFiles(argv[2], 'patchelf'), ...(await programFiles()) }
stdout.write(`\n${JSON.stringify({ platform: tag, files })}\n`)
