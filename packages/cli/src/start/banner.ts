// The output of `start`: a few lines once the cluster is ready, and a line for each event.

import type { ToldEvent } from '@actorlog/broker'
import { shortPath } from '@actorlog/user-io/state-folder'
import { jsonLine, printable } from '@actorlog/user-io/text'
import { version } from '@actorlog/user-io/version'
import type { Signs, Styles } from '../io.ts'
import { accessLines, clientLines } from './access-lines.ts'
import type { Ready } from './messages.ts'

/** The width of an event's text, so that the notes at the end are aligned. */
const textColumns = 36
const typeColumns = 8

/** The cluster's addresses, and the next steps. */
export function banner(ready: Ready, styles: Styles, signs: Signs, hasKeys: boolean): string {
  const { bold, cyan, dim, green } = styles
  const arrow = green(signs.arrow)
  const place =
    ready.folder === undefined
      ? 'in memory, lost when the cluster stops'
      : `${ready.name}, durable, in ${printable(shortPath(ready.folder))}`
  const access =
    ready.listeners === undefined
      ? ['this machine only, no password']
      : accessLines(ready.listeners)
  if (ready.httpHost !== undefined)
    access.push(`HTTP on ${ready.httpHost} too, without TLS; metrics and health need no token`)
  const { configFile, variables = [] } = ready
  const sources = [...(configFile === undefined ? [] : [shortPath(configFile)]), ...variables]
  const lines = [
    '',
    `  ${bold('actorlog')} v${version}  ${dim(ready.wasRunning ? 'already running' : `ready in ${ready.ms} ms`)}`,
    '',
    `  ${arrow}  ${bold('Kafka:')}    ${cyan(ready.bootstrapServers)}`,
    ...(ready.consoleUrl ? [`  ${arrow}  ${bold('Console:')}  ${cyan(ready.consoleUrl)}`] : []),
    ...(ready.schemaRegistryUrl
      ? [`  ${arrow}  ${bold('Schemas:')}  ${cyan(ready.schemaRegistryUrl)}`]
      : []),
    `  ${arrow}  ${bold('Data:')}     ${place}`,
    ...(sources.length === 0
      ? []
      : [`  ${arrow}  ${bold('Config:')}   ${printable(sources.join(', '))}`]),
    ...(ready.timing ? [`  ${arrow}  ${bold('Timing:')}   ${ready.timing}`] : []),
    ...(ready.kafkaVersion ? [`  ${arrow}  ${bold('Version:')}  Kafka ${ready.kafkaVersion}`] : []),
    ...access.map((line) => `  ${arrow}  ${bold('Access:')}   ${dim(line)}`),
    '',
  ]
  const clients = ready.hints === undefined ? [] : clientLines(ready.listeners ?? [], ready.hints)
  if (clients.length > 0) lines.push(...clients.map((line) => `  ${line}`), '')
  if (hasKeys) lines.push(`  ${dim('press h + enter for help, k + enter to kill a broker')}`, '')
  return `${lines.join('\n')}\n`
}

/** The same as JSON. `pid` is the process to signal; `dir` is null for a cluster in memory. */
export function readyJson(ready: Ready, pid: number): string {
  const { name, clusterId, bootstrapServers, brokers, folder, ms } = ready
  const dir = folder ?? null
  return jsonLine({
    event: 'ready',
    name,
    clusterId,
    bootstrapServers,
    brokers,
    listeners: ready.listeners,
    caFile: ready.hints?.caFile,
    configFile: ready.configFile,
    timing: ready.timing,
    kafkaVersion: ready.kafkaVersion,
    variables: ready.variables,
    pid,
    dir,
    url: ready.url,
    consoleUrl: ready.consoleUrl,
    schemaRegistryUrl: ready.schemaRegistryUrl,
    readyMs: ms,
  })
}

/** One event: time, type, text and note. */
export function eventLine(event: ToldEvent, styles: Styles): string {
  const paint: Partial<Record<ToldEvent['type'], Styles['red']>> = {
    fault: styles.red,
    isr: styles.yellow,
  }
  const type = (paint[event.type] ?? styles.green)(event.type.padEnd(typeColumns))
  const text = printable(event.text).padEnd(event.note === undefined ? 0 : textColumns)
  const note = event.note === undefined ? '' : `  ${styles.dim(printable(event.note))}`
  return `  ${styles.dim(clockTime(event.timestamp))}  ${type}  ${text}${note}\n`
}

/** The same as JSON. */
export function eventJson(event: ToldEvent): string {
  const { type, timestamp, text, note, detail } = event
  return jsonLine({ event: type, timestamp, text, ...(note === undefined ? {} : { note }), detail })
}

/** The local time, from hours to milliseconds. */
function clockTime(timestamp: number): string {
  const at = new Date(timestamp)
  const two = (value: number): string => String(value).padStart(2, '0')
  const ms = String(at.getMilliseconds()).padStart(3, '0')
  return `${two(at.getHours())}:${two(at.getMinutes())}:${two(at.getSeconds())}.${ms}`
}

export function changedBrokersText(
  asked: number,
  brokers: readonly { readonly id: number }[],
): string {
  const ids = brokers.map(({ id }) => id).join(', ')
  return `brokers were added or removed since --brokers ${asked}: the cluster has ${ids}`
}

export function disabledFeaturesText(features: readonly string[], upgrade: string): string {
  return `this data directory has not enabled ${features.join(', ')}; run: ${upgrade}`
}
