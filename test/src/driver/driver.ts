// The loop of every program that loads a cluster, breaks it and judges the result, and the lines that it prints.
// This folder is copied into projects that have only the package `actorlog`. See ../../README.md.
import process from 'node:process'
import { setTimeout as pause } from 'node:timers/promises'
import { eventually } from '@actorlog/assert/eventually'

export interface Plan<Name extends string> {
  /** Each injects a fault and ends it. Rounds count from 0. */
  readonly faults: Readonly<Record<Name, (round: number) => Promise<unknown>>>
  /** The fault of each round, or a number of rounds in which the faults take turns. */
  readonly schedule: Iterable<NoInfer<Name>> | number
  /** Waits until the load makes progress, before the first round and after each. Gives figures for the round's line. */
  settle?(roundsDone: number): Promise<string | undefined>
}

/** Plays the rounds, and prints a line for each. */
export async function drive<Name extends string>(plan: Plan<Name>): Promise<void> {
  const { faults, schedule, settle } = plan
  const names = Object.keys(faults) as Name[]
  const inTurn = (length: number) =>
    Array.from({ length }, (_, at) => names[at % names.length] as Name)
  let round = 0
  await settle?.(round)
  for (const name of typeof schedule === 'number' ? inTurn(schedule) : schedule) {
    await faults[name](round++)
    const figures = await settle?.(round)
    say(
      `round ${round}, ${Math.round(process.uptime())} s: ${name}${figures ? `; ${figures}` : ''}`,
    )
  }
}

/** Repeats `work` with pauses. The returned function ends that, and waits for the last repetition. */
export function repeatUntilStopped(
  pauseMs: number,
  work: () => Promise<unknown>,
): () => Promise<void> {
  let isStopped = false
  const running = (async () => {
    for (; !isStopped; await pause(pauseMs)) await work()
  })()
  return () => {
    isStopped = true
    return running
  }
}

/** Repeats a call whose outcome a fault has left unknown, as a user would; also after an error with one of `codes`. */
export async function persist<Result>(
  call: () => Promise<Result>,
  codes: readonly string[] = [],
): Promise<Result> {
  const attempt = async (): Promise<{ result: Result } | undefined> => {
    try {
      return { result: await call() }
    } catch (error) {
      const { outcome, code } = Object(error)
      if (outcome === 'unknown' || codes.includes(code)) return undefined
      throw error
    }
  }
  return (await eventually(attempt, { what: `${call} has an outcome`, timeoutMs: 600_000 })).result
}

/** Prints a check's line, as `checks_of` in harness.bash counts it. It has failed if anything is `wrong`. */
export function report(name: string, wrong: readonly unknown[] = []): void {
  if (wrong.length === 0) return say(`ok ${name}`)
  say(`FAILED ${name} (${wrong.length}): ${wrong.slice(0, 5).join('; ')}`)
  process.exitCode = 1
}

/** Reports a judge's checks, and that each of them fails on the evidence with mistakes that `plant` judges. */
export async function reportJudged(
  wrong: Readonly<Record<string, readonly string[]>>,
  plant: () => typeof wrong | Promise<typeof wrong>,
): Promise<void> {
  for (const [name, list] of Object.entries(wrong)) report(name, list)
  const planted = await plant()
  const missed = Object.keys(wrong).filter((name) => !planted[name]?.length)
  report('each check fails on planted mistakes', missed)
}

export function say(line: string): void {
  process.stdout.write(`${line}\n`)
}
