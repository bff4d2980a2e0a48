// Which files of a checkout belong to the project. A user's tarball, notes or virtual environment beside them must
// change no test's result.
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** What a newcomer sees at the top of the repository. */
export const TOP_LEVEL: readonly string[] = [
  'CHANGELOG.md',
  'LICENSE',
  'README.md',
  'actors',
  'bench',
  'docs',
  'examples',
  'lerna.json',
  'package-lock.json',
  'package.json',
  'packages',
  'runtime',
  'test',
]

const HIDDEN = [
  '.biome.jsonc',
  '.ci',
  '.gitattributes',
  '.github',
  '.gitignore',
  '.knip.jsonc',
  '.npmrc',
]

/** The names that builds, and the commands of the manual, leave in the project's folders. */
const BUILT = ['node_modules', 'dist', 'target', 'lib', '__pycache__']

/**
 * The files that Git tracks under `root`, sorted, as paths with slashes. A copy without Git has no such list. There,
 * the result has what lies in the project's folders, apart from what tools have put there.
 */
export function trackedFiles(root: string): string[] {
  const paths = listedByGit(root) ?? [...TOP_LEVEL, ...HIDDEN].flatMap((it) => filesAt(root, it))
  // Git lists a deleted file until that is staged, and a file with a conflict several times.
  return [...new Set(paths)].filter((path) => existsSync(join(root, path))).sort()
}

function listedByGit(root: string): string[] | undefined {
  // Otherwise Git would answer for a repository above the copy.
  if (!existsSync(join(root, '.git'))) return undefined
  const { status, stdout } = spawnSync('git', ['ls-files', '-z'], {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
  })
  return status === 0 && stdout !== '' ? stdout.split('\0').slice(0, -1) : undefined
}

function filesAt(root: string, path: string): string[] {
  const stats = statSync(join(root, path), { throwIfNoEntry: false })
  if (stats === undefined) return []
  if (!stats.isDirectory()) return [path]
  const names = readdirSync(join(root, path))
  const isVirtualEnvironment = names.includes('pyvenv.cfg')
  return (isVirtualEnvironment ? [] : names)
    .filter((name) => !name.startsWith('.') && !BUILT.includes(name))
    .flatMap((name) => filesAt(root, `${path}/${name}`))
}
