// Generated workflows, and what each must come to. The model has no crashes, replays or promises: it computes a run
// from its program and from the one thing that faults may change, the order in which its outcomes came. Pure.

/** Each part gets a text and makes one, so a later step's argument shows who has won each race before it. */
export type Program =
  | Leaf
  | { readonly type: 'sequence' | 'all' | 'race'; readonly parts: readonly Program[] }
  /** `unawaited` is called and left. */
  | { readonly type: 'beside'; readonly unawaited: Program; readonly body: Program }
  | { readonly type: 'try'; readonly body: Program; readonly handler: Program }

/** One call of `this`. Its name is the only one in its program. */
export type Leaf = { readonly name: string } & (
  | {
      readonly type: 'step'
      readonly ms: number
      /** So many attempts throw. */
      readonly failures: number
      /** It asks an entity so many times, with the same arguments. A failing attempt throws after some of them. */
      readonly asks: number
      /** What the next attempt does: ask all again, or go on by a checkpoint or by keys. With 'time' it must fail. */
      readonly resumes: (typeof RESUMES)[number]
      readonly isCancellable: boolean
    }
  | { readonly type: 'sleep' | 'receive'; readonly ms: number }
  | { readonly type: 'child'; readonly program: Program }
)

/** A text, or the message of an error. */
export interface Ending {
  readonly text: string
  readonly isError: boolean
}

/** When a part ends, as a place in the order of the outcomes; infinite if it never does. */
export interface Timed extends Ending {
  readonly position: number
}

/** A call that the model makes, after the outcome at `position`. */
export interface ModelCall {
  readonly leaf: Leaf
  readonly input: string
  readonly position: number
}

export const RESUMES = ['again', 'checkpoint', 'checkpoint', 'keys', 'time'] as const
export const ATTEMPTS = 3
export const NEVER: Timed = { position: Number.POSITIVE_INFINITY, text: '', isError: false }

/** Short, however deep the program is. */
export function stepText(name: string, input: string): string {
  return `${name}(${input.slice(0, 60)})`
}

export function failureText(name: string): string {
  return `${name} throws`
}

export function receivedText(signal: string | undefined): string {
  return signal ?? 'no signal'
}

/** The leaves that a race or a failed `Promise.all` can leave behind. */
export function leavesThatMayLose(program: Program, mayLose = false): Leaf[] {
  if ('name' in program) return mayLose ? [program] : []
  const isRace = program.type === 'race' || program.type === 'all'
  const parts =
    'parts' in program
      ? program.parts
      : [program.body, 'handler' in program ? program.handler : program.unawaited]
  return parts.flatMap((part) => leavesThatMayLose(part, mayLose || isRace))
}

/** `outcomeOf` is told each call, and gives its outcome. */
export function evaluate(
  program: Program,
  before: Timed,
  outcomeOf: (call: ModelCall) => Timed,
): Timed {
  if (before.position === NEVER.position) return NEVER
  const earliest = (all: readonly Timed[]): Timed =>
    all.reduce((first, it) => (it.position < first.position ? it : first), NEVER)
  switch (program.type) {
    case 'sequence':
      return program.parts.reduce(
        (last, part) => (last.isError ? last : evaluate(part, last, outcomeOf)),
        before,
      )
    case 'race':
      return earliest(program.parts.map((part) => evaluate(part, before, outcomeOf)))
    case 'all': {
      const ends = program.parts.map((part) => evaluate(part, before, outcomeOf))
      const failed = ends.filter(({ isError }) => isError)
      if (failed.length > 0) return earliest(failed)
      const position = Math.max(...ends.map((it) => it.position))
      return { position, text: ends.map(({ text }) => text).join('+'), isError: false }
    }
    case 'beside':
      evaluate(program.unawaited, before, outcomeOf)
      return evaluate(program.body, before, outcomeOf)
    case 'try': {
      const end = evaluate(program.body, before, outcomeOf)
      return end.isError ? evaluate(program.handler, { ...end, isError: false }, outcomeOf) : end
    }
    default:
      return outcomeOf({ leaf: program, input: before.text, position: before.position })
  }
}
