// A registry without brokers or a port, for tests in virtual time. It has the routes and decisions of any other.

import type { IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import type { Exchange } from '../client/transport.ts'
import { SchemasLog } from '../decisions/log.ts'
import { Access } from '../http/access.ts'
import { application } from '../http/app.ts'
import type { Store } from '../http/call.ts'

/** Returns the means to reach a new, empty registry. It answers without a timer and without I/O. */
export function memoryRegistry(): Exchange {
  const log = new SchemasLog()
  const store: Store = {
    read: async (query) => query(log.state),
    async write(decide) {
      const { records, reply } = decide(log.state, Date.now())
      for (const record of records) log.replay(record, undefined)
      return reply
    },
    clusterId: async () => null,
  }
  const app = application({
    store: async () => store,
    access: new Access(undefined),
    hostNames: [],
    isOpen: false,
    warn: (message) => process.emitWarning(`schema registry: ${message}`, 'ActorlogWarning'),
  })
  return async (method, path, body) => {
    const stream = Readable.from(body === undefined ? [] : [Buffer.from(body)])
    // The routes read only the headers and the body of a request.
    const incoming = Object.assign(stream, { headers: { host: 'localhost' } }) as IncomingMessage
    const response = await app.request(path, { method }, { incoming })
    return { status: response.status, text: await response.text() }
  }
}
