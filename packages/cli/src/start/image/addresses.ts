// Addresses that the images derive: from the settings that came before `listeners`, and from wurstmeister's commands.

import { hostname } from 'node:os'
import type { Block } from './block.ts'
import { isNodeBlock } from './variables.ts'

/** Turns `port`, `host.name`, `advertised.host.name` and `advertised.port` into listeners, as Kafka 2 did. */
export function applyOldAddresses(block: Block): void {
  // Elsewhere, KAFKA_PORT is for clients.
  if (!isNodeBlock(block.variables)) return
  const portIn = (suffix: string): ReturnType<Block['kafka']> => {
    const variable = block.kafka(suffix)
    // Kubernetes sets KAFKA_PORT=tcp://… for a service named kafka.
    return /^\d+$/.test(variable?.value ?? '') ? variable : undefined
  }
  const [host, port] = [block.kafka('HOST_NAME'), portIn('PORT')]
  const [toldHost, toldPort] = [block.kafka('ADVERTISED_HOST_NAME'), portIn('ADVERTISED_PORT')]
  const { listeners: bound, 'advertised.listeners': advertised } = block.properties
  if (advertised !== undefined) return
  const derive = (setting: string, value: string, ...from: (typeof host)[]): void => {
    const [first, second] = from.flatMap((it) => it?.name ?? [])
    if (first !== undefined) block.set(setting, `PLAINTEXT://${value}`, first)
    if (second !== undefined) block.use(second)
  }
  const ownPort =
    bound === undefined
      ? (port?.value ?? '9092')
      : /(?:^|,)\s*PLAINTEXT:\/\/[^,]*:(\d+)/i.exec(bound)?.[1]
  if (ownPort === undefined) return
  if (bound === undefined) derive('listeners', `${host?.value ?? ''}:${ownPort}`, host, port)
  // Without `listeners`, the advertised port would be the one to listen on.
  if (toldPort) block.setDefault('listeners', `PLAINTEXT://:${ownPort}`, toldPort.name)
  const told = `${toldHost?.value ?? host?.value ?? ''}:${toldPort?.value ?? ownPort}`
  derive('advertised.listeners', told, toldHost, toldPort)
}

/** The commands ask Docker for the host's name and the published port; localhost and the listener's port stand in. */
export function applyCommandResults(block: Block): void {
  for (const setting of ['listeners', 'advertised.listeners']) {
    const value = block.properties[setting]
    if (!value?.includes('_{')) continue
    const isBound = setting === 'listeners'
    block.properties[setting] = value
      .replaceAll('_{HOSTNAME_COMMAND}', isBound ? '' : 'localhost')
      .replaceAll('_{PORT_COMMAND}', isBound ? '9092' : '0')
  }
  block.skip('HOSTNAME_COMMAND', 'it is not run; clients are told localhost, or --advertise HOST')
  block.skip(
    'PORT_COMMAND',
    "it is not run; clients are told the listener's port, or --advertise HOST:PORT",
  )
}

/** For a listener without a host Kafka advertises the machine's name, by which other containers find it. */
export function applyHostName(block: Block): void {
  if (!isNodeBlock(block.variables)) return
  const source = 'advertised.listeners' in block.properties ? 'advertised.listeners' : 'listeners'
  const value = block.properties[source]
  if (value === undefined)
    block.set('advertised.listeners', `PLAINTEXT://${hostname()}:9092`, '--host')
  if (value === undefined || !block.isFromVariable(source)) return
  const unnamed = source === 'listeners' ? /:\/\/(0\.0\.0\.0|\[::\])?:/g : /:\/\/:/g
  block.properties['advertised.listeners'] = value.replace(unnamed, `://${hostname()}:`)
  block.origins['advertised.listeners'] = block.origins[source] ?? ''
}
