// The routes of networks. A network only decides under which names containers find each other.
import { EngineError } from '../decisions/errors.ts'
import type { Listed } from '../decisions/filters.ts'
import { connectionSpec, networkSpec } from '../decisions/requests.ts'
import { filtered, jsonOf, type Routes } from './exchange.ts'

export const NETWORK_ROUTES: Routes = {
  'GET /networks': (exchange) => [
    200,
    filtered(exchange, exchange.engine.networks).map(networkJson),
  ],
  'GET /networks/*': ({ engine, key }) => [200, networkJson(engine.network(key))],
  async 'POST /networks/create'(exchange) {
    const { name, labels } = networkSpec(await jsonOf(exchange))
    return [201, { Id: exchange.engine.createNetwork(name, labels).id, Warning: '' }]
  },
  async 'POST /networks/*/connect'(exchange) {
    const { engine, key } = exchange
    const { container, aliases } = connectionSpec(await jsonOf(exchange))
    const [{ networks }, network] = [engine.container(container), engine.network(key)]
    networks.set(network, [...new Set([...(networks.get(network) ?? []), ...aliases])])
    engine.changes.announce()
    return [200]
  },
  'DELETE /networks/*'({ engine, key }) {
    const network = engine.network(key)
    if (!engine.isRemovable(network))
      throw new EngineError(403, `network ${network.name} is built in, or has active endpoints`)
    engine.networks.delete(network)
    return [204]
  },
  'POST /networks/prune'(exchange) {
    const { engine } = exchange
    const unused = filtered(exchange, engine.networks).filter((it) => engine.isRemovable(it))
    for (const network of unused) engine.networks.delete(network)
    return [200, { NetworksDeleted: unused.map(({ name }) => name) }]
  },
}

function networkJson({ id, name, labels }: Listed): object {
  const IPAM = { Driver: 'default', Config: [{ Subnet: '127.17.0.0/16', Gateway: '127.0.0.1' }] }
  return {
    Id: id,
    Name: name,
    Labels: labels,
    Driver: name === 'host' ? 'host' : 'bridge',
    Scope: 'local',
    IPAM,
  }
}
