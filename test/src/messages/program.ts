// The main thread's part of a plan. This is a user's code: it runs unchanged on real and on virtual threads.
import { isAboutSpeed, PlainSystem, type Ref } from '@actorlog/runtime/actors'
import { note, noteEvent, type Phase } from './account.ts'
import { block, echo, performerOf, type Stage, send, wait } from './performer.ts'
import type { Message, Plan } from './plan.ts'

const POOL_ROUNDS = 3

export async function runProgram(plan: Plan, account: SharedArrayBuffer): Promise<void> {
  const reached = (phase: Phase): void => void note(account, { type: 'phase', phase })
  const system = await PlainSystem.start({
    workers: plan.workers,
    blockedTimeout: '10m',
    // On virtual threads, no stack shows which module has made a definition.
    sameAsExport: [performerOf(plan), echo],
  })
  system.watch((event) => isAboutSpeed(event) || noteEvent(account, event))
  const performer = performerOf(plan)
  const refs: Ref[] = []
  const stage: Stage = { plan, account, refs }
  for (const [index, target] of [...plan.targets.entries()].reverse()) {
    const { members, worker, capacity, overflow, supervise, jobTimeoutMs } = target
    const options = { input: stage, mailbox: { capacity, overflow }, supervise }
    const limit = jobTimeoutMs === undefined ? {} : { jobTimeout: jobTimeoutMs }
    refs[index] = await (members === 0
      ? system.spawn(performer, `${index}`, { ...options, worker })
      : system.pool(performer, `${index}`, { ...options, ...limit, size: members }))
  }
  reached('spawned')
  const open: Promise<unknown>[] = []
  for (const step of plan.steps) {
    if (step.type === 'send') {
      const message = plan.messages[step.id] as Message
      open.push(send(stage, refs[message.to] as Ref, message))
      if (message.isAwaited) await open.at(-1)
    } else if (step.type === 'stop') {
      const { target, timeoutMs } = step
      note(account, { type: 'stopping', target, isForced: timeoutMs !== undefined })
      open.push(system.stop(refs[target] as Ref, { timeout: timeoutMs ?? '10m' }))
    } else if (step.type === 'kill') {
      note(account, { type: 'death', worker: step.worker })
      open.push(system.killWorker(step.worker))
    } else if (step.type === 'wait') await wait(step.ms)
    else block(account, step.ms)
  }
  if (plan.close === 'idle') {
    await Promise.all(open)
    for (const [target, ref] of refs.entries()) {
      note(account, { type: 'stopping', target, isForced: false })
      await system.stop(ref, { timeout: '10m' })
    }
    for (const phase of ['idle', 'warm'] as const) {
      reached(phase)
      for (let round = 0; round < POOL_ROUNDS; round++) await usePool(system)
    }
  }
  reached('closing')
  open.push(system.close({ timeout: plan.close === 'early' ? 3 : Number.POSITIVE_INFINITY }))
  if (plan.close === 'shortened') await system.close({ timeout: 3 })
  await Promise.all(open)
  reached('closed')
}

async function usePool(system: PlainSystem): Promise<void> {
  try {
    const pool: Ref = await system.pool(echo, 'echo')
    await Promise.allSettled([pool.ask.echo(1)])
    await system.stop(pool)
  } catch (error) {
    // A thread may die of what an earlier handler has left running.
    if (Object(error).code !== 'ACTOR_DEAD') throw error
  }
}
