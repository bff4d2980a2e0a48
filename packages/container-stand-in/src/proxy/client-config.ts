// The proxies and credentials that the `docker` command would add to a build or a pull.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { spawnCodeOf } from '@actorlog/io-node'
import * as v from 'valibot'
import { partsOf } from '../decisions/images.ts'
import type { Texts } from '../decisions/requests.ts'
import { configFolder, type EngineAddress, readJson } from './find-engine.ts'

const HUB = 'https://index.docker.io/v1/'
const HELPER_MS = 30_000
const REGISTRIES_MAX = 64
const PROXY_KINDS = ['http', 'https', 'ftp', 'no', 'all']

const text = v.optional(v.string())
const texts = v.record(v.string(), v.string())
const LOGIN = v.object({
  auth: text,
  username: text,
  password: text,
  identitytoken: text,
  registrytoken: text,
})
const FILE = v.object({
  auths: v.nullish(v.record(v.string(), LOGIN), {}),
  credsStore: v.nullish(v.string(), ''),
  credHelpers: v.nullish(texts, {}),
  proxies: v.nullish(v.record(v.string(), texts), {}),
})
const HELPER_LOGIN = v.object({ Username: v.string(), Secret: v.string() })

type Env = Readonly<NodeJS.ProcessEnv>
type File = v.InferOutput<typeof FILE>

/** Docker's config.json. No message of this class quotes a value, since it may be a password. */
export class ClientConfig {
  readonly #env: Env
  readonly #warn: (message: string) => void

  constructor(env: Env, warn: (message: string) => void) {
    this.#env = env
    this.#warn = warn
  }

  proxyVariables(engine: EngineAddress): Texts {
    const { proxies } = this.#read()
    const chosen = proxies[engine.text] ?? proxies['default']
    return Object.fromEntries(
      PROXY_KINDS.flatMap((kind) => {
        const value = chosen?.[`${kind}Proxy`]
        const names = [`${kind}_proxy`, `${kind.toUpperCase()}_PROXY`]
        return value ? names.map((name) => [name, value]) : []
      }),
    )
  }

  /** The header X-Registry-Config. The engine may use a mirror, so it gets the logins of all registries. */
  async buildCredentials(): Promise<string> {
    const file = this.#read()
    const stored = file.credsStore && (await this.#ask(file.credsStore, 'list', '', texts))
    const all = Object.keys({ ...file.auths, ...file.credHelpers, ...(stored || {}) })
    if (all.length > REGISTRIES_MAX)
      this.#warn(`the build gets the logins of only the first ${REGISTRIES_MAX} registries`)
    const logins = all.slice(0, REGISTRIES_MAX).map(async (it) => [it, await this.#login(file, it)])
    return headerOf(Object.fromEntries(await Promise.all(logins)))
  }

  /** The header X-Registry-Auth. */
  async pullCredentials(reference: string): Promise<string> {
    const file = this.#read()
    const [, host = 'docker.io'] =
      /^([^/]*[.:][^/]*|localhost)\//.exec(partsOf(reference).name) ?? []
    const isHub = /^(index\.)?docker\.io$/.test(host)
    const known = Object.keys(file.auths).find(
      (it) => /^(?:\w+:\/\/)?([^/]*)/.exec(it)?.[1] === host,
    )
    return headerOf((await this.#login(file, isHub ? HUB : (known ?? host))) ?? {})
  }

  #read(): File {
    const path = join(configFolder(this.#env), 'config.json')
    try {
      return v.parse(FILE, readJson(path) ?? {})
    } catch {
      // The `docker` command goes on too.
      this.#warn(`${path} could not be read, so its proxies and logins are not used`)
      return v.parse(FILE, {})
    }
  }

  async #login(file: File, serveraddress: string): Promise<object | undefined> {
    const helper = file.credHelpers[serveraddress] ?? file.credsStore
    const found = helper && (await this.#ask(helper, 'get', serveraddress, HELPER_LOGIN))
    if (found)
      return found.Username === '<token>'
        ? { serveraddress, identitytoken: found.Secret }
        : { serveraddress, username: found.Username, password: found.Secret }
    const { auth, ...fields } = file.auths[serveraddress] ?? {}
    if (!auth) return Object.keys(fields).length > 0 ? { serveraddress, ...fields } : undefined
    const [username, password] = Buffer.from(auth, 'base64').toString().split(/:(.*)/s)
    return { serveraddress, ...fields, username, password }
  }

  #ask<Answer>(
    helper: string,
    action: 'get' | 'list',
    input: string,
    schema: v.GenericSchema<unknown, Answer>,
  ): Promise<Answer | undefined> {
    const program = `docker-credential-${helper}`
    const options = { env: this.#env, timeout: HELPER_MS, windowsHide: true }
    return new Promise((resolve) => {
      const child = execFile(program, [action], options, (error, stdout) => {
        const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), schema), stdout)
        if (!error && parsed.success) return resolve(parsed.output)
        // The protocol of these programs has this text for a registry without a login.
        if (stdout.trim() !== 'credentials not found in native keychain') {
          const code = spawnCodeOf(error, program, this.#env['PATH'])
          const why = error ? (code ?? error.code ?? error.signal) : 'no JSON'
          this.#warn(`${program} ${action} failed (${why}), so the engine may lack a login`)
        }
        resolve(undefined)
      })
      // A program that ends without reading is reported above.
      child.stdin?.on('error', () => {}).end(input)
    })
  }
}

/** The engine needs the padding, which Node's base64url lacks. */
function headerOf(value: object): string {
  const encoded = Buffer.from(JSON.stringify(value)).toString('base64')
  return encoded.replaceAll('+', '-').replaceAll('/', '_')
}
