// Prints on a worker thread, and closes at once.
import { actor, isActorThread, System } from 'actorlog/actors'

export const printer = actor('printer', {
  module: import.meta.url,
  on: { print: (_, line) => console.log(line) },
})

if (!isActorThread()) {
  const system = await System.start({ workers: 1 })
  const ref = await system.spawn(printer, 'p')
  for (let line = 1; line <= 200; line++) ref.tell.print(`${line}`)
  await system.close()
}
