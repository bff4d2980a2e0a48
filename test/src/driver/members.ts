// The processes of an application, which share the partitions of its entities, processors or workflows.
import { fileURLToPath } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import type { Cluster } from 'actorlog'
import type { System, SystemOptions } from 'actorlog/actors'
import { Child } from './child.ts'

const PROJECT = fileURLToPath(new URL('../..', import.meta.url))

export interface MemberOptions {
  readonly bootstrap: string
  /** The application's module. `call('use', name, ...args)` calls a function of it with the system and `args`. */
  readonly file: string
  /** The exports of `file` to run, each with its number of partitions. */
  readonly run: Readonly<Record<string, number>>
  readonly system: SystemOptions
  readonly connect?: Parameters<typeof Cluster.connect>[1]
  readonly close?: Parameters<System['close']>[0]
  readonly env?: NodeJS.ProcessEnv
}

type Member = Child & { readonly options: MemberOptions; held: readonly (readonly number[])[] }

export class Members {
  readonly all: Member[] = []
  /** Every process that there has been, with its own share of `failures`. */
  readonly started: { readonly options: MemberOptions; readonly failures: string[] }[] = []
  /** The errors that the processes have seen in `system.watch`, as `type name/id: message`. */
  readonly failures: string[] = []
  readonly #waitMs: number

  constructor(waitMs: number, options: readonly MemberOptions[]) {
    this.#waitMs = waitMs
    for (const [at, each] of options.entries()) this.start(at, each)
  }

  /** Starts a process in that place, by default like the one before it. */
  start(at: number, changes: Partial<MemberOptions> = {}): void {
    const options = { ...this.all[at]?.options, ...changes } as MemberOptions
    const program = `${PROJECT}/src/driver/member-main.ts`
    const member = Object.assign(new Child(program, options, options.env), { options, held: [] })
    const failures: string[] = []
    this.started.push({ options, failures })
    member.process.on('message', ({ failure, held }: { failure?: string; held?: [] }) => {
      if (failure !== undefined) for (const list of [failures, this.failures]) list.push(failure)
      member.held = held ?? member.held
    })
    this.all[at] = member
  }

  /** Sends the signal at once, and starts another process when that one has ended. */
  async replace(
    at: number,
    signal: 'SIGKILL' | 'SIGTERM',
    changes?: Partial<MemberOptions>,
  ): Promise<void> {
    await this.all[at]?.end(signal)
    this.start(at, changes)
  }

  /** Waits until each partition is in exactly one process, and the processes have even shares. */
  shared(except?: number): Promise<void> {
    const isShared = (count: number, program: number): boolean => {
      const shares = this.all.filter((_, at) => at !== except).map((it) => it.held[program] ?? [])
      const all = shares.flat()
      const isEven = shares.every(({ length }) => length >= Math.floor(count / shares.length))
      return all.length === count && new Set(all).size === count && isEven
    }
    const counts = Object.values(this.all[0]?.options.run ?? {})
    return this.until('the processes share all partitions', () => counts.every(isShared))
  }

  /** Like `eventually`, but fails at once if a process ends by itself. */
  async until(
    what: string,
    isTrue: () => boolean | Promise<boolean>,
    seen?: () => unknown,
  ): Promise<void> {
    const look = () => {
      if (this.all.every(({ process }) => process.exitCode === null)) return isTrue()
      throw new Error(`a process has ended before ${what}`)
    }
    const held = () => [this.all.map(({ held }) => held), this.failures.slice(-3)]
    await eventually(look, { what, timeoutMs: this.#waitMs, seen: seen ?? held })
  }
}
