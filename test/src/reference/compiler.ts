// Gives the TypeScript compiler the declarations that users get, and files that exist only in memory.
import { join } from 'node:path'
import { createFileSystemLayer } from 'typescript/fs'
import { API, type Project } from 'typescript/sync'
import { ROOT } from '../style/repository.ts'

/** The settings of a strict project. */
const compilerOptions = {
  target: 'esnext',
  lib: ['esnext'],
  module: 'nodenext',
  types: ['node'],
  strict: true,
  skipLibCheck: true,
  noEmit: true,
}

/** Where a file in memory seems to be: in a package that can import `actorlog`. */
export function pathInMemory(name: string): string {
  return join(ROOT, 'test', `in-memory-${name}`).replaceAll('\\', '/')
}

/** Calls `use` with a project of these files, given by name. */
export function withProject<T>(
  sources: Readonly<Record<string, string>>,
  use: (project: Project) => T,
): T {
  const texts = new Map(Object.entries(sources).map(([name, text]) => [pathInMemory(name), text]))
  const config = pathInMemory('tsconfig.json')
  texts.set(config, JSON.stringify({ compilerOptions, files: [...texts.keys()] }))
  const api = new API({ cwd: ROOT })
  try {
    const fileSystem = createFileSystemLayer([...texts])
    const snapshot = api.createSnapshot({ openProjects: [config], fileSystem })
    const project = snapshot.getConfiguredProject(config)
    if (project === undefined) throw new Error('the compiler did not open the project')
    return use(project)
  } finally {
    api.close()
  }
}
