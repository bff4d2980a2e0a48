// Java's library also reads testcontainers.properties from the class path. An image of Ryuk that is named only there
// would be refused as unknown, and every test would fail.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { parseProperties } from '@actorlog/config'
import type { Warn } from '@actorlog/user-io'
import { readBounded } from '@actorlog/user-io/input'

const BUILD_FILES = [
  'pom.xml',
  'build.gradle',
  'build.gradle.kts',
  'settings.gradle',
  'settings.gradle.kts',
]
/** The resources of a project, and of its modules down to three folders. */
const PATTERNS = ['', '*/', '*/*/', '*/*/*/'].map(
  (module) => `${module}src/*/resources/testcontainers.properties`,
)

/** The values of `ryuk.container.image` in the Maven or Gradle project of this folder. */
export async function ryukImagesOfProject(folder: string, warn: Warn): Promise<string[]> {
  if (!BUILD_FILES.some((name) => existsSync(join(folder, name)))) return []
  const { globSync } = await import('tinyglobby')
  const paths = globSync(PATTERNS, { cwd: folder, absolute: true, ignore: ['**/node_modules/**'] })
  return paths.sort().flatMap((path) => {
    try {
      // Java reads the file as Latin-1.
      return parseProperties(readBounded(path).toString('latin1')).get('ryuk.container.image') ?? []
    } catch (error) {
      warn(`${path} was not searched for an image of Ryuk: ${error}`)
      return []
    }
  })
}
