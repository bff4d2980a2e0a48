// Draws the programs of workflows, and runs one with the library as a user's function would.
import { pick } from '@actorlog/chaos/plan'
import type { Random } from '@actorlog/ports'
import { messageOf } from '@actorlog/runtime/actors'
import type { WorkflowContext, WorkflowDefinition, WorkflowStepContext } from '@actorlog/streams'
import { ATTEMPTS, type Leaf, type Program, receivedText } from '../checkers/workflow-model.ts'

const DEPTH = 3
const LEAVES = ['step', 'step', 'step', 'step', 'sleep', 'receive', 'receive'] as const
const BRANCHES = ['sequence', 'sequence', 'all', 'race', 'race', 'try', 'leaf', 'leaf'] as const
const FAILURES = [0, 0, 0, 0, 0, 1, 2, ATTEMPTS]
const STEP_MS_MAX = 400
export const WAIT_MS_MAX = 3_000
const RATES = { child: 0.06, ask: 0.2, uncancellable: 0.15, instant: 0.4 }

/** What a program needs beside `this`. */
export interface ProgramHost {
  readonly definition: WorkflowDefinition<Program, string>
  perform(
    id: string,
    leaf: Extract<Leaf, { type: 'step' }>,
    input: string,
    step: WorkflowStepContext,
  ): Promise<string>
}

/** A program, and the names of the signals that it may receive. */
export function drawProgram(random: Random, depth: number = DEPTH): [Program, signals: string[]] {
  const signals: string[] = []
  let count = 0
  const leaf = (): Leaf => {
    const type = pick(LEAVES, random)
    const name = `${type}${++count}`
    if (depth > 1 && random.next() < RATES.child)
      return { type: 'child', name: `child${count}`, program: drawProgram(random, depth - 2)[0] }
    if (type === 'receive') signals.push(name)
    if (type !== 'step') return { type, name, ms: random.below(WAIT_MS_MAX) }
    return {
      ...{ type, name, failures: pick(FAILURES, random) },
      ms: random.next() < RATES.instant ? 0 : random.below(STEP_MS_MAX),
      asks: random.next() < RATES.ask,
      isCancellable: random.next() >= RATES.uncancellable,
    }
  }
  const part = (left: number): Program => {
    const type = left === 0 ? 'leaf' : left === depth ? 'sequence' : pick(BRANCHES, random)
    if (type === 'leaf') return leaf()
    if (type === 'try') return { type, body: part(left - 1), handler: part(left - 1) }
    return { type, parts: Array.from({ length: 2 + random.below(2) }, () => part(left - 1)) }
  }
  return [part(depth), signals]
}

export async function runProgram(
  run: WorkflowContext,
  host: ProgramHost,
  program: Program,
  input: string,
): Promise<string> {
  const runPart = (part: Program, text = input): Promise<string> =>
    runProgram(run, host, part, text)
  switch (program.type) {
    case 'sequence': {
      let text = input
      for (const part of program.parts) text = await runPart(part, text)
      return text
    }
    case 'all':
      return (await Promise.all(program.parts.map((part) => runPart(part)))).join('+')
    case 'race':
      return await Promise.race(program.parts.map((part) => runPart(part)))
    case 'try':
      return await runPart(program.body).catch((error) =>
        runPart(program.handler, messageOf(error)),
      )
    case 'step': {
      const options = { cancellable: program.isCancellable }
      return await run.step(program.name, (it) => host.perform(run.id, program, input, it), options)
    }
    case 'sleep':
      await run.sleep(program.name, program.ms)
      return input
    case 'receive':
      return receivedText(await run.receive<string>(program.name, { timeout: program.ms }))
    case 'child':
      return await run.child(program.name, host.definition, program.program)
  }
}
