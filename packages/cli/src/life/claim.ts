// The claim of a cluster's name: the folder `run/NAME.claim` with one file, `ID.json`, in which the owner records its
// processes and its state. The system renames a folder only to a place that is free or empty, so of several starts
// exactly one gets the name. A dead owner's file is removed by its id, which can never hit the file of a successor.

import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { identifyProcess, markProcess, type ProcessLook, type ProcessMark } from '@actorlog/io-node'
import { makeRunFolder, runFolder } from '@actorlog/user-io/state-folder'
import type { RunFile } from '../control/run-file.ts'
import type { Io } from '../io.ts'
import { realFolder } from '../project/checkout.ts'
import type { Ready } from '../start/messages.ts'
import { ABSENT, hasProcesses, type Life, observed, type State, step } from './life-cycle.ts'
import type { ProgramFiles } from './program-copy.ts'

type Env = Io['env']

const SUFFIX = '.claim'
/** How often the name may change hands between our look and our rename. */
const ATTEMPTS_MAX = 20

/** The content of a claim's file. Later releases may add fields, and must keep these. */
export interface Claim {
  readonly id: string
  readonly name: string
  readonly command: 'start' | 'exec'
  readonly life: Life
  /** The supervisor, or `exec`. For the first moments of `start -d`, that command itself. */
  readonly owner: ProcessMark
  /** `exec` has its brokers in the owner. */
  readonly brokers?: ProcessMark | undefined
  /** The command that `exec` runs. */
  readonly child?: ProcessMark
  /** On Linux: the namespace in which these pids count. */
  readonly pidNamespace?: string | undefined
  readonly project: string
  /** The current directory of the start. */
  readonly startedIn?: string | undefined
  readonly config?: StartedConfig | undefined
  /** Undefined: in memory, or not known yet. */
  readonly folder?: string | undefined
  readonly files?: ProgramFiles
  /** The owner takes a request of `restart`, and writes a log in the foreground too. */
  readonly isRestartable?: boolean
  /** What the start has printed, for `start --if-not-running`. */
  readonly ready?: Ready
  /** Of `exec`. In a file of its own, commands without `--name` would take it for the running cluster. */
  readonly run?: RunFile
}

/** The configuration file that a start has read. */
export interface StartedConfig {
  readonly path: string
  /** The file has the cluster's name. */
  readonly isNaming: boolean
  /** Of its content. Undefined for a pipe, which cannot be read again. */
  readonly digest: string | undefined
}

/** The claim on a name, whether its processes are alive or not. */
export function readClaim(env: Env, name: string): Claim | undefined {
  const folder = claimFolder(env, name)
  return listed(folder).flatMap((entry) => claimIn(folder, entry) ?? [])[0]
}

/** The names that have a claim. */
export function claimedNames(env: Env): string[] {
  return namesWith(env, SUFFIX)
}

/** The names in the run folder that have a file with this ending. */
export function namesWith(env: Env, suffix: string): string[] {
  return listed(runFolder(env))
    .filter((entry) => entry.endsWith(suffix))
    .map((entry) => entry.slice(0, -suffix.length))
}

/** The state of a claim, and those of its processes that are alive, the brokers first. */
export function observe(
  claim: Claim,
  look: ProcessLook = 'sure',
): { state: State; processes: ProcessMark[] } {
  const { life, owner, brokers = owner } = claim
  const marks = hasProcesses(life.state) ? [...new Set([brokers, owner])] : []
  const processes = marks.filter((it) => identifyProcess(it, look) !== 'gone')
  const alive = { owner: processes.includes(owner), brokers: processes.includes(brokers) }
  return { state: observed(life.state, alive), processes }
}

/** Whether the claim is from another pid namespace, such as a container's. Its pids then say nothing here. */
export function isOfOtherNamespace(claim: Claim): boolean {
  return (
    claim.pidNamespace !== undefined &&
    claim.pidNamespace !== (pidNamespace() ?? claim.pidNamespace)
  )
}

function pidNamespace(): string | undefined {
  try {
    return readlinkSync('/proc/self/ns/pid')
  } catch {
    // Only Linux has such namespaces.
    return undefined
  }
}

/** Removes a claim, and a request to stop it. Does nothing to a later claim of the same name. */
export function removeClaim(env: Env, claim: Pick<Claim, 'name' | 'id'>): void {
  removeEntry(claimFolder(env, claim.name), `${claim.id}.json`)
  for (const now of [false, true]) rmSync(stopRequestPath(env, claim.id, now), { force: true })
}

/** Asks the owner to stop. A file reaches it in every state and on every system, and no stranger with the same pid. */
export function requestStop(env: Env, { id }: Claim, now: boolean): void {
  const path = stopRequestPath(env, id, now)
  if (existsSync(path)) return
  makeRunFolder(env)
  writeFileSync(path, '', { mode: 0o600 })
}

/** A claim in the hands of its owner. */
export class OwnClaim {
  readonly #env: Env
  #claim: Claim
  /** What the file holds. */
  #recorded: Claim | undefined

  /** Takes the name, unless a cluster with processes has it. */
  static take(
    env: Env,
    wanted: Pick<Claim, 'name' | 'command' | 'project' | 'config'>,
  ): OwnClaim | undefined {
    const owner = markProcess(process.pid)
    const id = `${owner.pid}-${process.hrtime.bigint().toString(36)}-${owner.seenAt.toString(36)}`
    const { life } = step(ABSENT, { type: 'claimed' })
    const place = { startedIn: realFolder('.'), pidNamespace: pidNamespace() }
    const own = new OwnClaim(env, { ...place, ...wanted, id, owner, life })
    return own.#place() ? own : undefined
  }

  /** For the background process of `start -d`, to which that command has handed the claim. */
  constructor(env: Env, claim: Claim) {
    this.#env = env
    this.#claim = claim
  }

  get claim(): Claim {
    return this.#claim
  }

  get stopRequest(): { readonly now: boolean } | undefined {
    const now = [true, false].find((it) =>
      existsSync(stopRequestPath(this.#env, this.#claim.id, it)),
    )
    return now === undefined ? undefined : { now }
  }

  /** Records a change. If that fails, as on a full disk, the cluster goes on, and `keep` tries again. */
  update(change: Partial<Claim>): void {
    this.#claim = { ...this.#claim, ...change }
    const draft = join(runFolder(this.#env), `.${this.#claim.id}.draft`)
    try {
      // If the claim was removed, the folder may be that of another start by now.
      if (!existsSync(this.#path)) return
      writeFileSync(draft, JSON.stringify(this.#claim), { mode: 0o600 })
      renameSync(draft, this.#path)
      this.#recorded = this.#claim
    } catch {
      rmSync(draft, { force: true })
    }
  }

  /** Puts the claim back if somebody has removed it. False if another cluster has taken the name meanwhile. */
  keep(): boolean {
    try {
      if (!existsSync(this.#path)) return this.#place()
      if (this.#recorded !== this.#claim) this.update({})
    } catch {
      // The folder cannot be written now, by another start neither. The next call tries again.
    }
    return true
  }

  release(): void {
    removeClaim(this.#env, this.#claim)
  }

  get #path(): string {
    return join(claimFolder(this.#env, this.#claim.name), `${this.#claim.id}.json`)
  }

  #place(): boolean {
    const { id, name } = this.#claim
    const folder = claimFolder(this.#env, name)
    const draft = join(runFolder(this.#env), `.${id}`)
    for (let attempt = 1; ; attempt++) {
      if (!clear(this.#env, name)) return false
      try {
        makeRunFolder(this.#env)
        mkdirSync(draft, { mode: 0o700 })
        writeFileSync(join(draft, `${id}.json`), JSON.stringify(this.#claim), { mode: 0o600 })
        renameSync(draft, folder)
        this.#recorded = this.#claim
        return true
      } catch (error) {
        if (existsSync(draft)) rmSync(draft, { recursive: true, force: true })
        if (attempt === ATTEMPTS_MAX) throw error
      }
    }
  }
}

/** Removes what dead owners have left of a name. False if it has a living owner. */
export function clear(env: Env, name: string): boolean {
  const folder = claimFolder(env, name)
  if (!existsSync(folder)) return true
  for (const entry of listed(folder)) {
    const claim = claimIn(folder, entry)
    if (claim === undefined) removeEntry(folder, entry)
    else if (hasProcesses(observe(claim).state)) return false
    else removeClaim(env, claim)
  }
  removeIfEmpty(folder)
  return true
}

function removeEntry(folder: string, entry: string): void {
  rmSync(join(folder, entry), { force: true, recursive: true })
  removeIfEmpty(folder)
}

/** Windows renames no folder onto another one, even an empty one. */
function removeIfEmpty(folder: string): void {
  try {
    rmdirSync(folder)
  } catch {
    // It is gone, or another start has just put its own in that place.
  }
}

/** Undefined if the file is gone or damaged, as after a power cut. An owner replaces its file only by a whole one. */
function claimIn(folder: string, entry: string): Claim | undefined {
  try {
    const claim: Claim = JSON.parse(readFileSync(join(folder, entry), 'utf8'))
    const arePids = [claim.owner, claim.brokers ?? claim.owner].every(({ pid }) => pid > 0)
    return entry === `${claim.id}.json` && arePids && Array.isArray(claim.life.deaths)
      ? claim
      : undefined
  } catch {
    return undefined
  }
}

function claimFolder(env: Env, name: string): string {
  return join(runFolder(env), `${name}${SUFFIX}`)
}

function stopRequestPath(env: Env, id: string, now: boolean): string {
  return join(runFolder(env), `.${id}.${now ? 'stop-now' : 'stop'}`)
}

export function listed(folder: string): string[] {
  try {
    return readdirSync(folder)
  } catch {
    return []
  }
}
