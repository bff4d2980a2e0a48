// Docker's contexts and the builders of buildx store DOCKER_HOST, and buildx selects a builder for each address.
// So the proxy's address takes over the user's builder, and is taken out of those files when `exec` ends.
import { createHash, randomUUID } from 'node:crypto'
import {
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { messageOf } from '../decisions/errors.ts'
import { JSON_BYTES_MAX } from '../decisions/limits.ts'
import { configFolder, type EngineAddress, readJson } from './find-engine.ts'

/** Returns the function that puts the engine's address in the place of the proxy's. Neither throws. */
export function storeProxyAddress(
  env: Readonly<NodeJS.ProcessEnv>,
  proxyAddress: string,
  engine: EngineAddress,
  warn: (message: string) => void,
): () => void {
  const buildx = env['BUILDX_CONFIG'] || join(configFolder(env), 'buildx')
  const current = join(buildx, 'current')
  const engineKey = engine.context ?? engine.text
  const ownDefault = defaultBuilderFile(buildx, proxyAddress)
  const replaceIn = (file: string, address: string): boolean => {
    const parts = textIn(file).split(JSON.stringify(proxyAddress))
    if (parts.length > 1) writeWhole(file, parts.join(JSON.stringify(address)))
    return parts.length > 1
  }
  let builder = ''
  try {
    const { Key, Name } = readJson<{ Key?: string; Name?: string }>(current) ?? {}
    builder = (Key === engineKey && Name) || textIn(defaultBuilderFile(buildx, engineKey))
    if (builder) {
      mkdirSync(dirname(ownDefault), { recursive: true })
      writeWhole(ownDefault, builder)
    }
  } catch (error) {
    warn(`buildx may not use the builder that you have selected: ${messageOf(error)}`)
  }
  return () => {
    try {
      for (const file of [current, ...pathsIn(join(buildx, 'instances'))])
        replaceIn(file, engineKey)
      for (const folder of pathsIn(join(configFolder(env), 'contexts', 'meta')))
        if (replaceIn(join(folder, 'meta.json'), engine.text) && engine.tls)
          warn(`the context in ${folder} was made under exec, and lacks the engine's certificates`)
      // Another name there comes from the command's `buildx use --default`.
      const chosen = textIn(ownDefault)
      if (chosen && chosen !== builder) writeWhole(defaultBuilderFile(buildx, engineKey), chosen)
      rmSync(ownDefault, { force: true })
    } catch (error) {
      warn(`a context or builder of Docker may still name exec's socket: ${messageOf(error)}`)
    }
  }
}

function defaultBuilderFile(buildx: string, key: string): string {
  return join(buildx, 'defaults', createHash('sha256').update(key).digest('hex').slice(0, 20))
}

/** Docker may read the file at any time, and a kill must not leave half of it. A link and a mode stay. */
function writeWhole(path: string, text: string): void {
  const stats = statSync(path, { throwIfNoEntry: false })
  const file = stats ? realpathSync(path) : path
  const temporary = join(dirname(file), `.tmp-${randomUUID()}`)
  try {
    writeFileSync(temporary, text, { mode: stats?.mode ?? 0o600 })
    if (stats && process.getuid?.() === 0) keepOwner(temporary, stats)
    renameSync(temporary, file)
  } finally {
    rmSync(temporary, { force: true })
  }
}

/** Under sudo, the file would become root's. */
function keepOwner(path: string, { uid, gid }: Stats): void {
  try {
    chownSync(path, uid, gid)
  } catch {
    // Root in a user namespace may not give files away, and a dead address in the file would be worse.
  }
}

/** Empty unless the path is a file of the size of settings. */
function textIn(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false })
  return stats?.isFile() && stats.size <= JSON_BYTES_MAX ? readFileSync(path, 'utf8') : ''
}

function pathsIn(folder: string): string[] {
  return existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : []
}
