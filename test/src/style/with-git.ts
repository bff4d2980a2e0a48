// Tap's option for a test that makes a repository of its own.
import { spawnSync } from 'node:child_process'

/** Skips the test on a machine without git, such as Wine. */
export const WITH_GIT: { readonly skip: string | false } = {
  skip: spawnSync('git', ['--version']).status !== 0 && 'needs git',
}
