// The main thread's part of a program about life. This is a user's code: it runs on real and on virtual threads.
import { mock } from 'node:test'
import { isAboutSpeed, PlainSystem, type Ref } from '@actorlog/runtime/actors'
import { entriesOf, note, noteEvent } from '../account.ts'
import { wait } from '../performer.ts'
import {
  Database,
  hooked,
  hookedStore,
  hookedUser,
  plain,
  plainUser,
  store as storeActor,
} from './actors.ts'
import { client } from './client.ts'
import { LifeHistory } from './history.ts'
import { counter, leaveBacklog, leaver, sendLastTells, slow } from './last-work.ts'
import { leaveWorkOpen } from './open-work.ts'
import type { LifePlan } from './plan.ts'
import { type Scene, sendFrom, until } from './scene.ts'
import { performTasks } from './tasks.ts'
import { watcher } from './watcher.ts'

export async function runProgram(plan: LifePlan, account: SharedArrayBuffer): Promise<void> {
  if (plan.hasFakeTimers) mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  const outages = new Int32Array(new SharedArrayBuffer(4))
  const system = await PlainSystem.start({
    workers: plan.workers,
    ...(plan.stopOrder !== 'default' && { stopOrder: plan.stopOrder }),
    services: [Database.withSettings(outages)],
    // On virtual threads, no stack shows which module has made a definition.
    sameAsExport: [
      hooked,
      hookedUser,
      plain,
      plainUser,
      storeActor,
      hookedStore,
      watcher,
      client,
      leaver,
      counter,
      slow,
    ],
    askTimeout: '10m',
    handlerTimeout: '10m',
    blockedTimeout: '10m',
  })
  system.watch((event) => isAboutSpeed(event) || noteEvent(account, event))
  const store = await system.spawn(plan.hasStoreHook ? hookedStore : storeActor, 'store', {
    worker: plan.storeWorker,
    input: account,
  })
  const scenes: Scene[] = []
  for (const role of plan.roles) {
    const { id, worker, capacity, stashCapacity } = role
    const [withHook, without] = role.usesService ? [hookedUser, plainUser] : [hooked, plain]
    const input = { account, role, store }
    const ref = await system.spawn(role.hook === 'absent' ? without : withHook, id, {
      worker,
      input,
      mailbox: { capacity, stashCapacity },
    })
    scenes.push({ ...input, plan, system, ref, outages })
  }
  for (const { id, worker, restarts } of plan.watchers) {
    const { ask }: Ref = await system.spawn(watcher, id, { worker, input: account })
    for (const { ref } of scenes) await ask.watch(ref, restarts)
  }
  note(account, { type: 'phase', phase: 'spawned' })
  await Promise.all(scenes.map(performTasks))
  const settle = async (): Promise<void> => {
    await Promise.all(scenes.map(({ ref }) => ref.ask.tick()))
    await until(() => new LifeHistory(plan, entriesOf(account)).isSettled)
  }
  if (plan.hasFakeTimers) mock.timers.reset()
  await settle()
  const first = scenes[0] as Scene
  await sendLastTells(first, plan.lastTells)
  const dying = scenes.find(({ role }) => role.worker === plan.death?.worker)
  if (plan.death !== undefined && dying !== undefined) {
    await endThread(dying, plan.death)
    await settle()
  }
  note(account, { type: 'phase', phase: 'idle' })
  if (plan.backlog !== undefined) await leaveBacklog(first, plan.backlog)
  await leaveWorkOpen(scenes)
  note(account, { type: 'phase', phase: 'closing' })
  await system.close(plan.isTimeoutGiven ? { timeout: plan.closeTimeoutMs } : {})
  note(account, { type: 'phase', phase: 'closed' })
}

async function endThread(
  scene: Scene,
  { worker, tells, how }: NonNullable<LifePlan['death']>,
): Promise<void> {
  const { system, account } = scene
  const restarted = new Promise((resolve) =>
    system.watch(({ type }) => type === 'workerRestarted' && resolve(type)),
  )
  // A finished message of a task counts as unfinished until its sender's thread has heard of its end.
  await wait(50)
  note(account, { type: 'death', worker })
  const message = how === 'exit' ? 'exit' : 'hang'
  await sendFrom(scene, worker, 'tellAll', { message, count: tells })
  if (how === 'kill') await system.killWorker(worker)
  await restarted
}
