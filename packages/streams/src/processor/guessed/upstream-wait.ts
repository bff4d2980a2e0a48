// A topic without new records is not idle while a processor before it is behind. That processor's own word comes a few
// checks too late, and later still through a chain. So time passes an idle source only as far as it had come at a
// moment for which all earlier processors have since caught up.
import { ActorlogError, type Client } from '@actorlog/client'
import { sleep, warn } from '../../cluster/thread-client.ts'
import type { Task } from '../../engine/program/program.ts'
import { catchUp } from '../groups/catch-up.ts'
import { readGroup, sumOf, type UpstreamGroup } from '../groups/upstream-group.ts'
import type { ProcessorSettings } from '../settings.ts'

/** So long a processor may be behind without a commit, as in a restart. */
const STANDSTILL_MS = 60_000
/** By the names of both processors: the sum of the earlier one's offsets, and since when it has been that. */
const standstills = new WeakMap<Client, Map<string, { position: bigint; since: number }>>()

/** Call it while a processor is behind. Its group cannot tell one that is down from one that was renamed or retired. */
export function warnOfStandstill(
  client: Client,
  name: string,
  { offsets, frontiers }: UpstreamGroup,
  owner: string,
): void {
  const known = standstills.get(client) ?? new Map<string, never>()
  standstills.set(client, known)
  const position = sumOf(offsets)
  const now = client.doors.clock.now()
  const last = known.get(`${name} ${owner}`)
  if (last?.position !== position) known.set(`${name} ${owner}`, { position, since: now })
  else if (now - last.since >= STANDSTILL_MS) {
    last.since = Number.POSITIVE_INFINITY
    if (frontiers.some((it) => it !== undefined && Number.isFinite(it.blocked)))
      return warn(
        `The processor '${name}' has keys that keep failing, and the windows and timers of ${owner} wait for it. Mend the cause, or give it 'retry: { attempts }', so that those records become dead letters.`,
      )
    const cure =
      offsets.size === 0
        ? "take it out of 'filledBy'."
        : `delete its group: actorlog group delete ${name}`
    warn(
      `The processor '${name}' is behind and makes no progress, and the windows and timers of ${owner} wait for it. Start it; or, if it will not run again, ${cure}`,
    )
  }
}

/** Resolves when a processor, and those before it, have processed what their inputs have now. */
export async function caughtUp(
  task: Task,
  name: string,
  { name: own, owner }: ProcessorSettings,
  warns: boolean,
): Promise<void> {
  const { upstream } = await readGroup(task.client, name, { owner })
  if ([...upstream, name].includes(own)) return
  const behind = (each: string, group: UpstreamGroup): void => {
    if (warns) warnOfStandstill(task.client, each, group, owner)
  }
  for (const each of [...upstream, name])
    await catchUp(task, { name: each, inputs: [] }, { owner, behind })
}

/** Asks the brokers beside the steps. */
export class UpstreamWait {
  /** Whether the processors have processed what their inputs had at `begin`. */
  isOver = true
  readonly #settings: ProcessorSettings
  readonly #task: Task

  constructor(settings: ProcessorSettings, task: Task) {
    this.#settings = settings
    this.#task = task
  }

  /**
   * Waits for the processors before `group`, and for `known`, which its offsets may not name yet. It leaves out
   * `declared`, for which their inputs wait themselves.
   */
  begin(group: string, known: readonly string[], declared: readonly string[] = []): void {
    this.isOver = false
    this.#wait(group, known, declared).catch((error: unknown) => this.#task.fail(error))
  }

  async #wait(group: string, known: readonly string[], declared: readonly string[]): Promise<void> {
    const task = this.#task
    const { windowing, idleMs } = this.#settings
    while (!this.isOver) {
      try {
        const { upstream } = await readGroup(task.client, group, this.#settings)
        for (const each of new Set([...upstream.filter((it) => !declared.includes(it)), ...known]))
          await caughtUp(task, each, this.#settings, windowing !== undefined)
        this.isOver = true
      } catch (error) {
        // Time stands still until the brokers answer.
        if (!(error instanceof ActorlogError)) throw error
        await sleep(task.client.doors, idleMs)
        task.signal.throwIfAborted()
      }
    }
  }
}
