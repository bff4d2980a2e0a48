// The folder by which messages and `status` name the project of a cluster.

import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { CONFIG_FILES } from '../start/config-file-path.ts'
import { repositoryOf, upwards } from './checkout.ts'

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
  return projectOf(configFile === undefined ? '.' : dirname(configFile))
}

/** The Git repository or worktree around the project; without Git, the project's folder. */
export function checkoutFolder(configFile: string | undefined): string {
  const project = projectFolder(configFile)
  return repositoryOf(project) ?? project
}

/** Whether the current directory is in a project of its own below that file, such as a package of a workspace. */
export function isInPackage(configFile: string): boolean {
  return projectFolder(undefined) !== projectFolder(configFile)
}

export function projectOf(directory: string): string {
  const folders = upwards(directory)
  const isMarked = (folder: string): boolean => MARKERS.some((it) => existsSync(join(folder, it)))
  return folders.slice(0, -1).find(isMarked) ?? folders[0] ?? '.'
}

/** Whether a project still exists, and is not that of the file, or else of the current directory. */
export function isOtherProject(project: string, configFile?: string): boolean {
  return project !== projectFolder(configFile) && existsSync(project)
}
