// A process that runs jobs with the library of a checkout, and obeys a ProcessorProcess. It ends with its parent.
import process from 'node:process'
import { promiseHooks } from 'node:v8'
import { exportUrl } from './checkout-export.ts'
import { countByHand } from './count-floor.ts'
import type { Job } from './processor-loads.ts'
import type { Order, ProcessOptions } from './processor-process.ts'

const { servers, library, isFloor }: ProcessOptions = JSON.parse(process.argv[2] ?? '')
const { Cluster }: typeof import('actorlog') = await import(exportUrl(library, 'actorlog'))
const { System }: typeof import('actorlog/actors') = await import(
  exportUrl(library, 'actorlog/actors')
)
const cluster = await Cluster.connect(servers)
let system: import('actorlog/actors').System | undefined
let stop = async (): Promise<unknown> => undefined
let counting: { promises: number; readonly end: () => void } | undefined

async function start(job: Job): Promise<void> {
  if (isFloor === true) {
    const done = countByHand(cluster, job)
    stop = () => done
    return
  }
  // Kafka Streams has one thread too.
  system ??= await System.start({ workers: 0, cluster })
  const query = new URLSearchParams({ library, job: JSON.stringify(job) })
  const { definition }: typeof import('./processor-thread.ts') = await import(
    `./processor-thread.js?${query}`
  )
  const running = await system.run(definition)
  stop = () => running.close()
}

/** Begins to count, or ends that and returns the count. */
function togglePromises(): number {
  const counted = counting
  counted?.end()
  const count = (): void => void (counting && counting.promises++)
  counting = counted ? undefined : { promises: 0, end: promiseHooks.onInit(count) as () => void }
  return counted?.promises ?? 0
}

process.on('message', async (order: Order) => {
  if (order === 'promises') return process.send?.(togglePromises())
  await (order === 'stop' ? stop() : start(order))
  return process.send?.(0)
})
process.on('disconnect', () => process.exit())
process.send?.(0)
