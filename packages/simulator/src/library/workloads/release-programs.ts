// Draws a function with an edit of it, and runs either as a user's function would.

import { pick } from '@actorlog/chaos/plan'
import type { Random } from '@actorlog/io-interfaces'
import { RefusalError } from '@actorlog/runtime/actors'
import type {
  WorkflowContext,
  WorkflowDefinition,
  WorkflowStepContext,
} from '@actorlog/stateful-system'
import {
  type Beliefs,
  type Code,
  callTagOf,
  type ReleasedRun,
  type Statement,
} from '../checkers/c99-workflow-releases.ts'

const TYPES = [
  'uuid',
  'uuid',
  'random',
  'step',
  'step',
  'step',
  'signal',
  'start',
  'child',
] as const
/** What the edits 'call' and 'handlerCall' add. */
const ADDED_TYPES = ['signal', 'start', 'cancel', 'signal', 'start', 'child', 'step'] as const
const EDITS = [
  'call',
  'call',
  'handlerCall',
  'handlerCall',
  'add',
  'add',
  'twin',
  'twin',
  'remove',
  'swap',
  'move',
  'move',
  'target',
  'value',
  'most',
  'weight',
  'refusal',
  'throw',
  'none',
] as const
/** For runs whose removals are accepted: mostly calls that a key comes from. */
const KEYED_TYPES = ['uuid', 'step', 'step', 'start', 'start', 'child', 'signal'] as const
/** Few, so that calls share a name. */
const NAMES = ['mail', 'charge']
const CONTINUED = 'continuing from '
const AMOUNTS = [1, 5, 50]
const LIMITS = [3, 10, 100]

/** What a function needs beside `this`. */
export interface CodeHost {
  readonly definition: WorkflowDefinition<string | undefined, Beliefs>
  /** A step has run, and could read these drawn values. */
  performed(tag: string, step: WorkflowStepContext, drawn: Beliefs): void
  /** `owner` has got a key or an id that nothing else may get. */
  given(key: string, owner: string): void
  /** Resolves when the run may go on. */
  pause(step: WorkflowStepContext): Promise<void>
}

export function drawRun(
  id: string,
  random: Random,
  accepted: ReleasedRun['accepted'],
): ReleasedRun {
  const removes = accepted === 'removals'
  const usual = removes ? KEYED_TYPES : TYPES
  let count = 0
  const statement = (like?: Statement, types: readonly Statement['type'][] = usual): Statement => {
    const [type, tag] = [like?.type ?? pick(types, random), `t${++count}`]
    const isAwaited = like === undefined && random.next() < 1 / 2
    if (type === 'uuid' || type === 'random') return { type, tag }
    if (type === 'signal' || type === 'start' || type === 'cancel' || type === 'child')
      return { type, tag, isAwaited, target: tag, value: 1 }
    return {
      type: 'step',
      tag,
      isAwaited,
      name: like?.type === 'step' ? like.name : pick(NAMES, random),
    }
  }
  const some = (most: number): Statement[] =>
    Array.from({ length: 1 + random.below(most) }, () => statement())
  const reached = some(6)
  const pause: Statement = { type: 'pause', tag: 'pause', isStep: random.next() < 1 / 3 }
  const handler = {
    most: pick(LIMITS, random),
    weight: 1,
    refusal: 'refused',
    hasStep: random.next() < 1 / 3,
  }
  const before: Code = { statements: [...reached, pause, ...some(removes ? 8 : 3)], handler }
  const messages = Array.from({ length: random.below(4) }, (_, at) => ({
    tag: `m${at}`,
    amount: pick(AMOUNTS, random),
    isAsk: random.next() < 1 / 2,
  }))
  for (;;) {
    const edit = removes ? 'remove' : pick(EDITS, random)
    const at = random.below((removes ? reached : before.statements).length)
    const after = edited(before, edit, at, statement, random)
    if (after === undefined) continue
    const isOfHandler = after.handler !== before.handler
    const isUnreached =
      edit === 'none' || (isOfHandler ? messages.length === 0 : at > reached.length)
    const seen = { seen: [], keys: new Map() }
    return {
      id,
      codes: edit === 'move' && random.next() < 1 / 2 ? [after, before] : [before, after],
      edit: `has the edit '${edit}' at ${at}`,
      isUnreached,
      accepted,
      messages,
      ...seen,
    }
  }
}

/** Undefined if the edit does not apply there. */
function edited(
  code: Code,
  edit: (typeof EDITS)[number],
  at: number,
  statement: (like?: Statement, types?: readonly Statement['type'][]) => Statement,
  random: Random,
): Code | undefined {
  const [it, next] = code.statements.slice(at)
  const replaced = (count: number, ...put: Statement[]): Code => ({
    ...code,
    statements: code.statements.toSpliced(at, count, ...put),
  })
  if (it === undefined) return undefined
  switch (edit) {
    case 'add':
      return replaced(0, statement())
    case 'call':
      return replaced(0, statement(undefined, ADDED_TYPES))
    case 'handlerCall':
      return { ...code, handler: { ...code.handler, added: statement(undefined, ADDED_TYPES) } }
    case 'twin':
      return replaced(0, statement(it))
    case 'throw':
      // Behind the pause it would fail the run, and rightly so.
      return code.statements.slice(at).some(({ type }) => type === 'pause')
        ? replaced(0, { type: 'throw', tag: 'throw' })
        : undefined
    case 'remove':
      return it.type === 'pause' ? undefined : replaced(1)
    case 'swap':
      return next === undefined || areAlike(it, next) ? undefined : replaced(2, next, it)
    case 'move': {
      // Further down. Since either code may be the new one, it also moves up.
      const passed = code.statements.slice(at + 1, at + 3 + random.below(3))
      const isSeen =
        it.type !== 'step' && passed.some((its) => its.type !== 'uuid' && its.type !== 'random')
      if (!isSeen && passed.some((its) => areAlike(it, its))) return undefined
      return replaced(passed.length + 1, ...passed, it)
    }
    case 'target':
      return 'target' in it ? replaced(1, { ...it, target: `${it.target}-other` }) : undefined
    case 'value':
      return 'value' in it ? replaced(1, { ...it, value: 2 }) : undefined
    case 'most': {
      const most = pick(
        LIMITS.filter((its) => its !== code.handler.most),
        random,
      )
      return { ...code, handler: { ...code.handler, most } }
    }
    case 'refusal':
      return { ...code, handler: { ...code.handler, refusal: 'rejected' } }
    case 'weight':
      return { ...code, handler: { ...code.handler, weight: 2 } }
    case 'none':
      return code
  }
}

/** To swap these only renames variables, as far as anything outside the function can see. The manual says so. */
function areAlike(a: Statement, b: Statement): boolean {
  if (a.type === 'step' && b.type === 'step') return a.name === b.name
  return a.type === b.type && (a.type === 'uuid' || a.type === 'random')
}

/**
 * The function of the runs that a statement, a signal or the schedule starts. It has a step before and after it
 * continues as new. A run that a signal has started has its id started once more.
 */
export async function runOther(
  run: WorkflowContext,
  input: string | undefined,
  { definition, given }: Pick<CodeHost, 'definition' | 'given'>,
): Promise<Beliefs> {
  const isScheduled = !run.id.startsWith('r')
  const cause = input ?? (isScheduled ? 'its time' : `the signal ${await run.receive('note')}`)
  await run.step('work', ({ key }) => given(key, `${run.id} after ${cause}`))
  if (!cause.startsWith(CONTINUED)) return await run.continueAsNew(CONTINUED + cause)
  if (cause.startsWith(`${CONTINUED}the signal r`))
    await run.workflow(definition, run.id).signal('note', 'of its own')
  return {}
}

export async function runCode(run: WorkflowContext, code: Code, host: CodeHost): Promise<Beliefs> {
  const [beliefs, drawn]: [Beliefs, Beliefs] = [{}, {}]
  const open: Promise<unknown>[] = []
  /** Shows the operator which signals were taken. */
  const progress: Beliefs = {}
  /** Those since the pause, as an accepted removal gives the earlier ones to other statements. */
  let uuids: Beliefs = {}
  let handled = 0
  let total = 0
  const perform = (it: Extract<Statement, { isAwaited: boolean }>): Promise<unknown> => {
    const { tag } = it
    if (it.type === 'step') {
      const work = (step: WorkflowStepContext): string => {
        host.performed(tag, step, drawn)
        host.given(step.key, `the step ${tag} of ${run.id}`)
        for (const [its, uuid] of Object.entries(uuids)) host.given(uuid, `${its} of ${run.id}`)
        return tag
      }
      return run.step(it.name, work).then((its) => Object.assign(beliefs, { [tag]: its }))
    }
    const [id, value] = [`${run.id}.${it.target}`, `${run.id} ${tag} ${it.value}`]
    const other = run.workflow(host.definition, id)
    beliefs[tag] = `${id} ${it.value}`
    if (it.type === 'child') return run.child('other', host.definition, value, { id })
    if (it.type === 'cancel') return other.cancel()
    return it.type === 'start' ? other.start(value) : other.signal('note', value)
  }
  run.on('add', async ({ tag, amount, isAsk }: ReleasedRun['messages'][number]) => {
    const { most, weight, refusal, hasStep, added } = code.handler
    if (hasStep) await run.step('weigh', ({ key }) => host.given(key, `${tag} of ${run.id}`))
    if (added !== undefined && 'isAwaited' in added) {
      const own = { tag: callTagOf(tag), target: callTagOf(tag) }
      const call = perform({ ...added, ...own })
      if (added.isAwaited) await call
      else open.push(call)
    }
    beliefs[tag] = amount > most ? refusal : 'taken'
    if (!isAsk) progress[tag] = beliefs[tag]
    run.setProgress({ ...progress, handled: ++handled })
    // Any other error of a signal's handler would fail the run at its end.
    const Refusal = isAsk ? RangeError : RefusalError
    if (amount > most) throw Object.assign(new Refusal('too much'), { code: refusal })
    total += weight * amount
    if (isAsk) beliefs[tag] = `${total}`
    return total
  })
  for (const it of code.statements) {
    if ('isAwaited' in it) {
      const call = perform(it)
      if (it.isAwaited) await call
      else open.push(call)
    } else if (it.type === 'pause') {
      await (it.isStep ? run.step('pause', host.pause) : run.receive('go'))
      uuids = {}
    } else if (it.type === 'throw') throw new TypeError('the release is broken')
    else {
      const value = `${run[it.type]()}`
      drawn[it.tag] = value
      if (it.type === 'uuid') uuids[it.tag] = value
    }
  }
  await Promise.all(open)
  return { ...beliefs, ...drawn }
}
