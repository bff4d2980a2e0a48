// Gives a workflow's function its own time and chance. Only the asynchronous context tells the function from other
// code, which gets the real values.
import type { ReplayedSources } from '@actorlog/io-node/sources'
import { replacingSources } from '@actorlog/io-node/sources'
import { currentRaces } from './waits.ts'

const SOURCES: ReplayedSources = {
  get hasOwnDate() {
    const races = currentRaces.getStore()
    return races?.replayed !== undefined || races?.distort !== undefined
  },
  read(reading, real) {
    const races = currentRaces.getStore()
    if (races === undefined) return undefined
    const replayed = races.replayed?.[reading]
    if (replayed !== undefined) return replayed()
    races.hasReadChance = true
    return races.distort?.(reading, real())
  },
  uuid: (_, version) => currentRaces.getStore()?.replayed?.uuid?.(version),
  drawn: (call) => currentRaces.getStore()?.replayed?.drawn?.(call),
}

/** Until its result is called. So code outside workflows pays nothing, and finds the globals as it has left them. */
export const replaceSources: () => () => void = replacingSources(() =>
  currentRaces.getStore() === undefined ? undefined : SOURCES,
)
