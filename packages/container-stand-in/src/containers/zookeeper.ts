// Stands in for a ZooKeeper that only a broker uses. The broker needs none here, so only its port is open.
import { createServer } from 'node:net'
import { Refusal } from '../decisions/errors.ts'
import { zooKeeperReadyLines } from '../decisions/ready-lines.ts'
import type { Texts } from '../decisions/requests.ts'
import type { Container } from './container.ts'
import { listenOnLoopback } from './loopback-server.ts'
import type { Service } from './services.ts'

const OF_IMAGES = /^(ZOO|ZOOKEEPER|KAFKA)_|JVMFLAGS$/
const ROUTINE =
  /^ZOO(KEEPER)?_(CLIENT_PORT|PORT|PORT_NUMBER|TICK_TIME|(SERVER|MY)_ID|(INIT|SYNC)_LIMIT)$/

export async function launchZooKeeper(
  container: Container,
  env: Texts,
  port: number = Number(
    env['ZOOKEEPER_CLIENT_PORT'] || env['ZOO_PORT_NUMBER'] || env['ZOO_PORT'] || 2181,
  ),
): Promise<Service> {
  const { service } = container
  for (const name of Object.keys(env).filter((it) => OF_IMAGES.test(it) && !ROUTINE.test(it)))
    container.warn(`${name} has no effect here: the broker does not connect to ZooKeeper`)
  await service.publishOnHostNetwork([port])
  const server = await listenOnLoopback(
    createServer((socket) =>
      socket.once('data', (data) => {
        if (String(data).trim() === 'ruok') return void socket.end('imok')
        container.fail(new Refusal("ZooKeeper's own clients"))
        socket.destroy()
      }),
    ),
  )
  service.zooKeeperPort = port
  service.ports.set(port, server.port)
  service.say(...zooKeeperReadyLines(port))
  return {
    pause: async () => container.warn('a pause of ZooKeeper has no effect on the broker'),
    stop: async () => server.close(),
  }
}
