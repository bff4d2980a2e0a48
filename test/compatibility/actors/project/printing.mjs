// Prints on a worker thread, and closes at once.
import { actor, isActorThread, System } from 'actorlog/actors'

export const printer = actor('printer', {
  module: import.meta.url,
  on: {
    print: (_, line) => console.log(line),
    printAll(_, lines) {
      for (const line of lines) console.log(line)
    },
  },
})

if (!isActorThread()) {
  const system = await System.start({ workers: 1 })
  const ref = await system.spawn(printer, 'p')
  const lines = Array.from({ length: 200 }, (_, index) => `${index + 1}`)
  if (process.argv[2] === 'now') {
    await ref.ask.printAll(lines)
    await system.close({ timeout: 0 })
  } else {
    for (const line of lines) ref.tell.print(line)
    await system.close()
  }
}
