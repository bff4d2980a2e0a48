// A main thread without a loader, whose workers meet TypeScript.
import { System } from 'actorlog/actors'
import { counter } from './counter.mjs'

const typed = { ...counter, module: `${new URL('counter.mts', import.meta.url)}` }
const system = await System.start({ workers: 1, sameAsExport: [typed] })
const ref = await system.spawn(typed, 'c')
ref.tell.add(2n)
console.log(await ref.ask.get())
await system.close()
