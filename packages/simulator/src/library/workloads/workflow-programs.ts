// Draws the programs of workflows, and runs one with the library as a user's function would.
import { pick } from '@actorlog/chaos/plan'
import type { Random } from '@actorlog/io-interfaces'
import { messageOf } from '@actorlog/runtime/actors'
import type {
  WorkflowContext,
  WorkflowDefinition,
  WorkflowStepContext,
} from '@actorlog/stateful-system'
import {
  ATTEMPTS,
  type Leaf,
  type Program,
  RESUMES,
  receivedText,
} from '../checkers/workflow-model.ts'

const DEPTH = 3
const LEAVES = ['step', 'step', 'step', 'step', 'sleep', 'receive', 'receive'] as const
const BRANCHES = [
  'sequence',
  'sequence',
  'all',
  'race',
  'race',
  'try',
  'beside',
  'leaf',
  'leaf',
] as const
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
      asks: random.next() < RATES.ask ? 1 + random.below(3) : 0,
      resumes: pick(RESUMES, random),
      isCancellable: random.next() >= RATES.uncancellable,
    }
  }
  const part = (left: number): Program => {
    const type = left === 0 ? 'leaf' : left === depth ? 'sequence' : pick(BRANCHES, random)
    if (type === 'leaf') return leaf()
    if (type === 'beside') return { type, unawaited: part(left - 1), body: part(left - 1) }
    if (type === 'try') return { type, body: part(left - 1), handler: part(left - 1) }
    return { type, parts: Array.from({ length: 2 + random.below(2) }, () => part(left - 1)) }
  }
  return [part(depth), signals]
}

/** Half of the runs put an async function of their own around each part. The others use only `then`. */
export function runProgram(
  run: WorkflowContext,
  host: ProgramHost,
  program: Program,
  input = '',
  isAsync: boolean = run.random() < 1 / 2,
): Promise<string> {
  const runPart = (part: Program, text = input): Promise<string> => {
    const call = (): Promise<string> => runProgram(run, host, part, text, isAsync)
    return isAsync ? (async () => await call())() : call()
  }
  switch (program.type) {
    case 'sequence': {
      const [first, ...rest] = program.parts
      const begun = first === undefined ? Promise.resolve(input) : runPart(first)
      return rest.reduce((last, part) => last.then((text) => runPart(part, text)), begun)
    }
    case 'all':
      return Promise.all(program.parts.map((part) => runPart(part))).then((all) => all.join('+'))
    case 'race':
      return Promise.race(program.parts.map((part) => runPart(part)))
    case 'beside':
      runPart(program.unawaited).catch(() => {})
      return runPart(program.body)
    case 'try':
      return runPart(program.body).catch((error) => runPart(program.handler, messageOf(error)))
    case 'step': {
      const options = { cancellable: program.isCancellable }
      return run.step(program.name, (it) => host.perform(run.id, program, input, it), options)
    }
    case 'sleep':
      return run.sleep(program.name, program.ms).then(() => input)
    case 'receive':
      return run.receive<string>(program.name, { timeout: program.ms }).then(receivedText)
    case 'child':
      return run.child(program.name, host.definition, program.program)
  }
}
