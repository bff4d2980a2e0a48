// The browsers that the console of a start remembers. Whoever got into an open cluster must not get into a secured one
// of the same name, nor into that of another project.

import { createHash } from 'node:crypto'
import { type BrowserStore, KnownBrowsers } from '@actorlog/http-api/console'
import { browsersFile } from '@actorlog/user-io/state-folder'
import { readClaim } from '../life/claim.ts'
import type { StartOptions } from './start-options.ts'

const OF_ACCESS = /^(authorizer\.|super\.users|allow\.everyone)|(^|\.)(sasl\.|ssl\.client\.auth)/

/** Also forgets the browsers that another kind of start has admitted. `shown` names the listeners for clients. */
export function openBrowserStore(options: StartOptions, shown: readonly string[]): BrowserStore {
  const { name, listeners = [], provision, properties } = options
  const access = [
    readClaim(process.env, name)?.project,
    provision?.users ?? [],
    // The listener of our own commands has a new password at each start.
    listeners
      .filter((it) => shown.includes(it.name))
      .map(({ protocol, sasl }) => [protocol, sasl?.mechanisms, sasl?.users]),
    Object.entries(properties)
      .filter(([key]) => OF_ACCESS.test(key))
      .sort(),
  ]
  const store = {
    path: browsersFile(process.env, name),
    access: createHash('sha256').update(JSON.stringify(access)).digest('hex'),
  }
  new KnownBrowsers(store).forgetOthers()
  return store
}
