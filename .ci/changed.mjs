// For `npm test -- --changed`: the files that a change has touched, and the packages that it can reach.
import { spawnSync } from 'node:child_process'
import { MAIN, ROOT, readManifest, workspaceFolders } from './workspaces.mjs'

/** Its tests of style and of the manual read every file of the repository. */
const READS_ALL = 'test'
/** Their tests run the program or the exports of the main package, which depends on them. */
const RUN_MAIN = ['packages/cli', 'packages/container-stand-in', 'packages/cluster-api']
const OUTPUT_BYTES_MAX = 67_108_864

/**
 * The files that differ from where HEAD has left `base`, committed or not. A renamed file counts with both names.
 *
 * @param {string | undefined} base by default `origin/main`, or `main` where there is none
 * @param {string} [root]
 * @returns {{ base: string, files: string[] }}
 */
export function changedFiles(base, root = ROOT) {
  const git = (...words) =>
    spawnSync('git', words, { cwd: root, encoding: 'utf8', maxBuffer: OUTPUT_BYTES_MAX })
  const outputOf = (...words) => {
    const { status, stdout, stderr, error } = git(...words)
    if (status === 0) return stdout
    throw new Error(
      `git ${words.join(' ')} failed: ${error?.message ?? stderr.trim()}\n--changed needs Git and a common commit with its base, which --since names`,
    )
  }
  base ??= git('rev-parse', '--verify', 'origin/main').status === 0 ? 'origin/main' : 'main'
  const commit = outputOf('merge-base', '--end-of-options', base, 'HEAD').trim()
  const names =
    outputOf('diff', '--name-only', '--no-renames', '-z', commit) +
    outputOf('ls-files', '--others', '--exclude-standard', '-z')
  return { base, files: names.split('\0').filter(Boolean) }
}

/**
 * The folders of the packages whose tests can notice a change of these files. A file outside the packages, such as the
 * lock file or an example, may reach any.
 *
 * @param {readonly string[]} files
 * @param {ReadonlyMap<string, { name: string }>} [manifests] by folder
 * @returns {string[]}
 */
export function reachedFolders(files, manifests = allManifests()) {
  const folders = [...manifests.keys()]
  const ownerOf = (file) => folders.find((folder) => file.startsWith(`${folder}/`))
  if (files.length === 0) return []
  const isManual = (file) => file.endsWith('.md') || file.startsWith('docs/')
  if (files.some((file) => ownerOf(file) === undefined && !isManual(file))) return folders

  const reached = new Set(files.flatMap((file) => ownerOf(file) ?? []))
  // Fixtures that a package exports for the tests of others may import its devDependencies.
  for (const folder of reached) {
    const { name } = manifests.get(folder)
    for (const [user, { dependencies, devDependencies }] of manifests) {
      if (name in { ...dependencies, ...devDependencies }) reached.add(user)
    }
  }
  if (reached.has(MAIN)) for (const folder of RUN_MAIN) reached.add(folder)
  return folders.filter((folder) => reached.has(folder) || folder === READS_ALL)
}

function allManifests() {
  return new Map(workspaceFolders().map((folder) => [folder, readManifest(folder)]))
}
