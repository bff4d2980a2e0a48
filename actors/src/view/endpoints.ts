// Where clients reach the brokers of the view.
import type { BrokerImage } from '@actorlog/metadata'
import type { BrokerView } from './broker-view.ts'

/** A broker as clients reach it. */
export interface Endpoint {
  readonly nodeId: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
}

/** The unfenced brokers that have the listener, in order of id. */
export function liveBrokers(view: BrokerView): Endpoint[] {
  const found: Endpoint[] = []
  for (const broker of view.image.brokers.values()) {
    const endpoint = broker.fenced ? undefined : endpointOf(broker, view.listenerName)
    if (endpoint !== undefined) found.push(endpoint)
  }
  return found.sort((a, b) => a.nodeId - b.nodeId)
}

/** Where clients reach a broker, fenced or not; undefined when it has no such listener. */
export function endpointOf(broker: BrokerImage, listenerName: string): Endpoint | undefined {
  const listener = broker.listeners.find(({ name }) => name === listenerName)
  if (listener === undefined) return undefined
  return { nodeId: broker.id, host: listener.host, port: listener.port, rack: broker.rack }
}

/** The endpoint of a live broker by id. */
export function endpointById(view: BrokerView, id: number): Endpoint | undefined {
  const broker = view.image.brokers.get(id)
  return broker === undefined || broker.fenced ? undefined : endpointOf(broker, view.listenerName)
}
