// The same counter three times: as an actor, behind comlink, and as a task of piscina.
import { parentPort, workerData } from 'node:worker_threads'
import { type ActorDefinition, actor } from 'actorlog/actors'
import { expose } from 'comlink'

export interface Order {
  readonly id: number
  readonly item: string
  readonly quantity: number
}

export interface Counter {
  add(by: number): number
  order(order: Order): { readonly id: number; readonly total: number }
}

let total = 0
const plain: Counter = {
  add: (by) => (total += by),
  order: ({ id, quantity }) => ({ id, total: plain.add(quantity) }),
}

export const counter: ActorDefinition<Counter> = actor('counter', {
  module: import.meta.url,
  on: { add: (_, by: number) => plain.add(by), order: (_, order: Order) => plain.order(order) },
})

export const add: Counter['add'] = plain.add
export const order: Counter['order'] = plain.order

if (workerData?.comlink !== undefined && parentPort !== null) expose(plain, workerData.comlink)
