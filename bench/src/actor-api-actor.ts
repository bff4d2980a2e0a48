// The jobs of `actor-api` as an actor. It uses the bundle, which is what users install: the checkout's modules take
// several times as long to load.
import type * as Actors from 'actorlog/actors'
import * as jobs from './actor-api-jobs.ts'
import { exportUrl, OWN_LIBRARY } from './checkout-export.ts'

export const actors: typeof Actors = await import(exportUrl(OWN_LIBRARY, 'actorlog/actors'))

export const worker: Actors.ActorDefinition<typeof jobs> = actors.actor('worker', {
  module: import.meta.url,
  on: {
    add: (_, by: number) => jobs.add(by),
    order: (_, order: jobs.Order) => jobs.order(order),
    run: (_, job: jobs.Job) => jobs.run(job),
  },
})
