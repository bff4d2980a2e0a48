// Finds the user's engine as the `docker` command does: by DOCKER_HOST, then by a context, then at the usual socket.
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import type { ConnectionOptions } from 'node:tls'
import { messageOf } from '../decisions/errors.ts'

const USUAL =
  process.platform === 'win32' ? 'npipe:////./pipe/docker_engine' : 'unix:///var/run/docker.sock'

/** Where an engine listens. */
export interface EngineAddress {
  /** As in DOCKER_HOST. */
  readonly text: string
  readonly target: { readonly path: string } | { readonly host: string; readonly port: number }
  readonly tls?: ConnectionOptions | undefined
  /** The name of the context that has given the address. */
  readonly context?: string
}

interface ContextFile {
  readonly Endpoints?: { readonly docker?: { Host?: string; SkipTLSVerify?: boolean } }
}

export function findEngine(env: Readonly<NodeJS.ProcessEnv>): EngineAddress {
  const folder = configFolder(env)
  const context = env['DOCKER_HOST']
    ? undefined
    : env['DOCKER_CONTEXT'] ||
      readJson<{ currentContext?: string }>(join(folder, 'config.json'))?.currentContext
  if (!context || context === 'default') {
    const verifies = Boolean(env['DOCKER_TLS_VERIFY'])
    const certificates = env['DOCKER_CERT_PATH'] || folder
    const tls = verifies || env['DOCKER_TLS'] ? tlsIn(certificates, verifies) : undefined
    return addressOf(env['DOCKER_HOST'] || USUAL, tls)
  }
  const id = createHash('sha256').update(context).digest('hex')
  const file = readJson<ContextFile>(join(folder, 'contexts', 'meta', id, 'meta.json'))
  const { Host, SkipTLSVerify } = file?.Endpoints?.docker ?? {}
  if (!Host) throw new Error(`Docker's context "${context}" is not in ${folder}`)
  const certificates = join(folder, 'contexts', 'tls', id, 'docker')
  const hasTls = SkipTLSVerify || existsSync(certificates)
  return { ...addressOf(Host, hasTls ? tlsIn(certificates, !SkipTLSVerify) : undefined), context }
}

/** Where the `docker` command keeps its settings. */
export function configFolder(env: Readonly<NodeJS.ProcessEnv>): string {
  return env['DOCKER_CONFIG'] || join(homedir(), '.docker')
}

function addressOf(text: string, tls: ConnectionOptions | undefined): EngineAddress {
  const [, scheme = 'tcp', rest = ''] = /^(?:(\w+):\/\/)?(.*)$/s.exec(text.trim()) ?? []
  if (scheme === 'unix') return { text, target: { path: rest || '/var/run/docker.sock' } }
  if (scheme === 'npipe') return { text, target: { path: rest.replaceAll('/', '\\') } }
  const [whole, host, port] = /^\[?((?<=\[)[^\]]+|[^:/]*)\]?(?::(\d+))?\/?$/.exec(rest) ?? []
  if (scheme !== 'tcp' || whole === undefined)
    throw new Error(`the address ${text} is not supported: use unix://, npipe:// or tcp://`)
  const target = { host: host || 'localhost', port: Number(port ?? (tls ? 2376 : 2375)) }
  return { text, target, tls }
}

function tlsIn(folder: string, rejectUnauthorized: boolean): ConnectionOptions {
  const [ca, cert, key] = ['ca', 'cert', 'key']
    .map((name) => join(folder, `${name}.pem`))
    .map((path) => (existsSync(path) ? readFileSync(path) : undefined))
  return { ca, cert, key, rejectUnauthorized }
}

export function readJson<Content>(path: string): Content | undefined {
  try {
    const text = existsSync(path) ? readFileSync(path, 'utf8').trim() : ''
    return text === '' ? undefined : JSON.parse(text)
  } catch (error) {
    // The parser's message would quote the file, which may hold passwords.
    throw new Error(`${path}: ${error instanceof SyntaxError ? 'invalid JSON' : messageOf(error)}`)
  }
}
