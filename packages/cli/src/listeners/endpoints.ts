// The addresses that a local cluster advertises to its clients, from its run file.
import type { RunFile } from '../control/run-file.ts'

/** One listener of one broker. */
export interface Endpoint {
  readonly brokerId: number
  readonly listener: string
  readonly protocol: string
  readonly host: string
  readonly port: number
}

/** By broker, then in the order of the listeners; none if no listener is configured. */
export function endpointsOf({ brokers, listeners = [] }: RunFile): Endpoint[] {
  return brokers.flatMap(({ id: brokerId }, at) =>
    listeners.flatMap(({ name: listener, protocol, advertised }) => {
      const [, host, port] = /^\[?(.+?)\]?:(\d+)$/.exec(advertised.split(',')[at] ?? '') ?? []
      return host === undefined ? [] : [{ brokerId, listener, protocol, host, port: Number(port) }]
    }),
  )
}
