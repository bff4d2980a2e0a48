// Restate from npm, with a counter as its service: one server on loopback, without telemetry. Its other settings are
// its defaults, with which it syncs its log before it answers.
import { type ChildProcess, fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { arch } from 'node:process'
import { setTimeout as pause } from 'node:timers/promises'
import { freePorts } from './free-ports.ts'
import { enterLoopbackOnly } from './loopback-only.ts'
import { install } from './npm-cache.ts'
import { skip } from './skipped.ts'

const HOST = '127.0.0.1'
const START_MS_MAX = 120_000

/** The server, and the SDK of its service. */
export const RESTATE_PACKAGES: readonly string[] = [
  '@restatedev/restate-server@1.8.1',
  '@restatedev/restate-sdk@1.18.4',
]

/** The server, and the process of its service. */
export class Restate implements AsyncDisposable {
  /** Of its ingress. */
  readonly port: number
  readonly #children = new Map<ChildProcess, Promise<unknown>>()

  /**
   * Installs it, and moves this program into a network namespace: at each start Restate asks GitHub for its latest
   * release, which no setting prevents. Returns its folder, or undefined after a line that says why not.
   */
  static prepare(): string | undefined {
    // One of its dependencies has an install script that reports the installation.
    const installed = install(RESTATE_PACKAGES, ['--ignore-scripts'])
    if (installed !== undefined && enterLoopbackOnly()) return installed
    const why =
      installed === undefined
        ? `npm cannot install ${RESTATE_PACKAGES.join(' ')}`
        : 'it needs unshare, ip and the right to make a network namespace'
    return skip('Restate', why)
  }

  /** `installed` is what `prepare` has returned. The data goes into `folder`. */
  static async start(installed: string, folder: string): Promise<Restate> {
    const [ingress = 0, admin = 0, fabric = 0] = await freePorts(3)
    const config = join(folder, 'restate.toml')
    writeFileSync(config, configOf(join(folder, 'restate'), ingress, admin, fabric))
    const restate = new Restate(ingress)
    try {
      await restate.#start(installed, config, admin)
    } catch (error) {
      await restate[Symbol.asyncDispose]()
      throw error
    }
    return restate
  }

  private constructor(port: number) {
    this.port = port
  }

  get pids(): number[] {
    return [...this.#children.keys()].flatMap(({ pid }) => pid ?? [])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#children.keys()) child.kill('SIGKILL')
    await Promise.all(this.#children.values())
  }

  async #start(installed: string, config: string, admin: number): Promise<void> {
    const modules = join(installed, 'node_modules')
    const program = join(modules, `@restatedev/restate-server-linux-${arch}/bin/restate-server`)
    // Variables would override the file, so none is passed on.
    const server = spawn(program, ['--config-file', config, '--no-logo'], {
      env: {},
      stdio: ['ignore', 2, 2],
    })
    const service = fork(new URL('../clients/restate-service.mjs', import.meta.url), [installed], {
      execArgv: [],
      // It would log two lines for each call.
      env: { NODE_ENV: 'production', RESTATE_LOGGING: 'ERROR' },
    })
    for (const child of [server, service]) this.#children.set(child, once(child, 'exit'))
    const signal = AbortSignal.timeout(START_MS_MAX)
    const [address]: AddressInfo[] = await once(service, 'message', { signal })
    await post(admin, '/deployments', { uri: `http://${HOST}:${address?.port}` }, signal)
    await post(this.port, '/counter/other/add', 1, signal)
  }
}

/** Repeats the request until the starting server accepts it. */
async function post(port: number, path: string, body: unknown, signal: AbortSignal): Promise<void> {
  const headers = { 'content-type': 'application/json' }
  const request = { method: 'POST', headers, body: JSON.stringify(body), signal }
  let cause: unknown
  while (!signal.aborted) {
    try {
      const response = await fetch(`http://${HOST}:${port}${path}`, request)
      cause = await response.text()
      if (response.ok) return
    } catch (error) {
      cause = error
    }
    await pause(250)
  }
  throw new Error(`Restate has not accepted ${path}`, { cause })
}

function configOf(folder: string, ingress: number, admin: number, fabric: number): string {
  const listener = (port: number): string =>
    `bind-address = "${HOST}:${port}"\nadvertised-address = "http://${HOST}:${port}/"`
  return `base-dir = ${JSON.stringify(folder)}
node-name = "bench"
disable-telemetry = true
log-filter = "error,octocrab=off"
listen-mode = "tcp"
use-random-ports = true
bind-ip = "${HOST}"
advertised-host = "${HOST}"
${listener(fabric)}

[ingress]
${listener(ingress)}

[admin]
${listener(admin)}
`
}
