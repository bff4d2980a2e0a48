// The place in the TypeScript file at which a handler on a worker has thrown.
import { System } from 'actorlog/actors'

export async function placeOfFailure(till) {
  const system = await System.start({ workers: 1 })
  system.watch(() => {})
  const error = await (await system.spawn(till, 'a')).ask.pay({ id: 'a' }).catch((it) => it)
  await system.close()
  return /throwing\.ts[^:\n]*(:\d+)/.exec(error.cause?.stack ?? error.stack)?.[1]
}
