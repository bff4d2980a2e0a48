// The project that a command belongs to, as the path of its folder.

import { existsSync, realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { CONFIG_FILES } from '../start/config-file-path.ts'

const MARKERS = [
  'package.json',
  'pyproject.toml',
  'go.mod',
  'pom.xml',
  'build.gradle',
  'build.gradle.kts',
  'Cargo.toml',
  '.git',
  ...CONFIG_FILES,
]

/** The nearest folder with one of the markers, from the configuration file or the current directory upwards. */
export function projectFolder(configFile: string | undefined): string {
  const first = realFolder(configFile === undefined ? '.' : dirname(configFile))
  for (let folder = first; folder !== dirname(folder); folder = dirname(folder)) {
    if (MARKERS.some((marker) => existsSync(join(folder, marker)))) return folder
  }
  return first
}

/** Whether a project still exists, and is not that of the current directory. */
export function isOtherProject(project: string): boolean {
  return project !== projectFolder(undefined) && existsSync(project)
}

function realFolder(path: string): string {
  try {
    return realpathSync.native(path)
  } catch {
    // The folder was removed under the shell, or `--config` names a file that the start will not find.
    return path
  }
}
