// Runs the counter on a worker thread.
import { System } from 'actorlog/actors'
import { counter } from './counter.mjs'

const system = await System.start({ workers: 2 })
const ref = await system.spawn(counter, 'cart-42')
ref.tell.add(2n)
console.log(await ref.ask.get())
await system.close()
