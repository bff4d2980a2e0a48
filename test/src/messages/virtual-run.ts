// Runs a program on virtual threads, with the product's own rings, queues and shared memory, and judges the run.
import { type Entry, entriesOf, note, type Phase } from './account.ts'
import { Random } from './random.ts'
import type { Program, Subject, Verdict } from './subject.ts'
import type { Modules } from './virtual-node/modules.ts'
import { VirtualProcess } from './virtual-node/process.ts'
import type { VirtualThread } from './virtual-node/thread.ts'

const RUN_MS_MAX = 3_600_000
/** Timers that only tidy up, and keep no process alive, are over after this time. */
const AFTERMATH_MS = 3000

export function runOnVirtualThreads(
  url: URL,
  subject: Subject,
  account: SharedArrayBuffer,
  { modules, seed }: { readonly modules: Modules; readonly seed: number },
): Verdict {
  const random = new Random(~seed)
  const blocks: { readonly extents: { readonly freeBytes: number }; readonly size: number }[] = []
  const judge = {
    isSmall: random.chance(0.8),
    watched(extents: { readonly freeBytes: number }, size: number): object {
      blocks.push({ extents, size })
      return extents
    },
  }
  const process = new VirtualProcess(modules, random, { judge })
  process.accountMemory = account
  const main = process.addThread()
  main.onEnd = (_, error) => process.failed(main, error)
  main.defer(() => {
    const program = process.loaderOf(main)(url.href) as Program
    // A handler of this realm would run only after the whole run.
    const { catch: onRejected } = main.realm.Promise.prototype
    void onRejected.call(
      program.runProgram(subject.plan, account),
      main.realm.bound((error) => main.end(1, error)),
    )
  })
  const entries: Entry[] = []
  const reach = (...phases: Phase[]): boolean => {
    const isReached = (entry: Entry): boolean =>
      entry.type === 'phase' && phases.includes(entry.phase)
    let isDone = entries.some(isReached)
    process.runUntil(RUN_MS_MAX, () => {
      const added = entriesOf(account, entries.length)
      entries.push(...added)
      isDone ||= added.some(isReached)
      return isDone || main.life === 'ended'
    })
    return isDone
  }
  const memoryLeaks: string[] = []
  reach('spawned')
  process.planDeaths(subject.deaths, (ofThread) =>
    note(account, { type: 'death', ofThread }, process.now),
  )
  reach('warm', 'closing')
  if (entries.some((entry) => entry.type === 'phase' && entry.phase === 'warm')) {
    const before = process.sharedBytes
    reach('closing')
    // The garbage collector does not see the size of shared memory, so it may keep it for long.
    if (process.sharedBytes > before) memoryLeaks.push('stopped pools leave their shared memory')
    if (blocks.some(({ extents, size }) => extents.freeBytes < size))
      memoryLeaks.push('blocks are in use')
  }
  const hasEnded = reach('closed')
  const leaks = hasEnded ? leaksAfterClose(process, main) : []
  process.close()
  const { pauses, warnings, faults } = process
  const verdict = hasEnded
    ? subject.judge(entriesOf(account), { pauses, warnings, memoryLeaks })
    : undefined
  const violations = [
    ...faults.map((text) => ({ rule: 'no-crash', text })),
    ...(hasEnded || main.life === 'ended' ? [] : [{ rule: 'ends', text: 'the program hangs' }]),
    ...(verdict?.violations ?? []),
    ...leaks.map((text) => ({ rule: 'all-free', text })),
  ]
  return {
    violations,
    results: verdict?.results ?? new Map(),
    isOrphan: (promise) => process.killed.some(({ realm }) => promise instanceof realm.Promise),
  }
}

function leaksAfterClose(process: VirtualProcess, main: VirtualThread): string[] {
  const leaks: string[] = []
  if (process.living.length > 1) leaks.push('a thread outlives the close')
  // Those of handlers on the main thread are the program's own.
  process.runUntil(process.now + AFTERMATH_MS + 4000, () => false)
  for (const { dueAt, isReferenced } of main.timers)
    leaks.push(`a timer outlives the close: due at ${Math.round(dueAt)} ms, hasRef ${isReferenced}`)
  if (main.ports.size > 0) leaks.push(`${main.ports.size} ports outlive the close`)
  return leaks
}
