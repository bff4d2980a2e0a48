// The definition and the main part in one file, with or without the guard.
import { actor, isActorThread, System } from 'actorlog/actors'

export const math = actor('math', { module: import.meta.url, on: { double: (_, n) => n * 2 } })

if (process.argv[2] === 'guarded') process.env.GUARDED = '1'
if (process.env.GUARDED === undefined || !isActorThread()) {
  const system = await System.start({ workers: 1 })
  const ref = await system.spawn(math, 'm')
  console.log(await ref.ask.double(21))
  await system.close()
}
