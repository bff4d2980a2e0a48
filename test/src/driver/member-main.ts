// One process of an application. It runs definitions, reports its partitions and failures, and stops on SIGTERM.
import process from 'node:process'
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { serve } from './child.ts'
import type { MemberOptions } from './members.ts'

serve(async ({ bootstrap, connect, system: options, close, file, run }: MemberOptions) => {
  const exported = await import(file)
  const cluster = await Cluster.connect(bootstrap, { ...connect, onEvent: () => {} })
  const system = await System.start({ ...options, cluster })
  system.watch((event) => {
    const { type, name, id, error } = { name: '', id: '', error: undefined, ...event }
    const failure = `${type} ${name}/${id}: ${error}`
    if (process.env['VERBOSE']) console.error(process.pid, failure)
    if (error !== undefined || type === 'deadLetter') process.send?.({ failure })
  })
  process.on('SIGTERM', async () => {
    await system.close(close)
    await cluster.close()
    process.exit(0)
  })
  const running = await Promise.all(Object.keys(run).map((name) => system.run(exported[name])))
  setInterval(() => process.send?.({ held: running.map(({ partitions }) => partitions) }), 50)
  return {
    killWorker: (worker: number) => system.killWorker(worker),
    use: (name: string, ...args: unknown[]) => exported[name](system, ...args),
  }
})
