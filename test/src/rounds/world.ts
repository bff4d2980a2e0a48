// The cluster of the rounds: three brokers on threads of this process, or in a process that is killed as a whole.
import type { Cluster } from '@actorlog/broker'
import { startThreads } from '@actorlog/broker'
import { Child } from '../driver/child.ts'

type Fault = 'kill' | 'restart' | 'pause' | 'resume' | 'cut' | 'heal'

/** What the rounds are played on. */
export type World = Pick<Cluster, 'bootstrapServers' | 'statuses' | 'close' | Fault>

export const BROKERS: readonly number[] = [1, 2, 3]
export const ROUNDS_TOPIC = { name: 'rounds', partitions: 3, replicas: 3 } as const

/** Starts three brokers on threads of this process. */
export async function threadWorld(folder: string, ports: number[] = [0, 0, 0]): Promise<Cluster> {
  const host = '127.0.0.1'
  const cluster = await startThreads({ brokers: 3, host, ports, folder, properties: {} })
  if ((await cluster.statuses()).every(({ topics }) => topics === 0)) {
    const faults = await cluster.createTopics([ROUNDS_TOPIC])
    if (faults.length > 0) throw new Error(faults.join('; '))
  }
  return cluster
}

/** `kill` is `kill -9` of the process, and `restart` starts it again on the same folder and ports. */
export async function processWorld(folder: string): Promise<World> {
  const program = new URL('./cluster-main.ts', import.meta.url)
  let child = new Child(program, [folder])
  const bootstrapServers = await child.call<string>('address')
  const ports = bootstrapServers.split(',').map((each) => Number(each.split(':')[1]))
  return killsOnly({
    bootstrapServers,
    statuses: () => child.call('statuses'),
    kill: () => child.end('SIGKILL'),
    restart: async () => {
      child = new Child(program, [folder, ports])
      await child.call('address')
    },
    close: () => child.call('close').then(() => child.end('SIGKILL')),
  })
}

/** A world that has no other faults. */
export function killsOnly(world: Omit<World, 'pause' | 'resume' | 'cut' | 'heal'>): World {
  const never = (): Promise<never> => Promise.reject(new Error('this world can only be killed'))
  return { ...world, pause: never, resume: never, cut: never, heal: never }
}
