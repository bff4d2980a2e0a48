// What every start on a folder does around its brokers, so that the data keeps its retention and its protection.

import type { ClusterOptions as BrokerOptions } from '@actorlog/broker'
import { type Protection, protectionOf } from '@actorlog/broker/unenforced'
import { ActorlogError } from '@actorlog/client'
import { homesIn, isMadeByKafka, makeDataPrivate, shortPath } from '@actorlog/user-io/state-folder'
import { readDataFile, writeDataFile } from './data-file.ts'
import { type AskedRetention, type KeptSetting, keptRetention } from './kept-retention.ts'

const PROTECTIONS: readonly { name: Protection; what: string; flag: string }[] = [
  { name: 'authentication', what: 'authentication', flag: 'sasl' },
  { name: 'acls', what: 'ACLs', flag: 'acl' },
]

type Caller = 'command' | 'library'

/** What a start says of its data, besides the brokers' options. */
export interface DataRequest extends Omit<AskedRetention, 'properties'> {
  /** The settings include the `server.properties` of the Kafka that has made the data. */
  readonly hasServerProperties?: boolean | undefined
  /** Start although the data has had a protection that this start lacks. */
  readonly isUnprotected?: boolean | undefined
}

/** A folder whose brokers may start. */
export interface OpenData {
  /** Those of the options, with the retention that the data keeps. */
  readonly properties: BrokerOptions['properties']
  /** Says which settings keep their earlier values. */
  readonly notes: readonly string[]
  /** Call it once the brokers have locked the folder, and close them if it throws. */
  started(): void
}

/** Throws UNPROTECTED_DATA. `caller` decides how errors and notes spell an option. */
export async function openData(
  options: Pick<BrokerOptions, 'folder' | 'moreFolders' | 'properties' | 'listeners'>,
  request: DataRequest,
  caller: Caller,
): Promise<OpenData> {
  const { folder, moreFolders = [], properties } = options
  if (folder === undefined) return { properties, notes: [], started: () => {} }
  makeDataPrivate(process.env, folder)
  const isNew = homesIn(folder).brokers === 0
  const file = isNew ? undefined : readDataFile(folder)
  const isOfKafka = isMadeByKafka(folder)
  // Apache Kafka may have run on its own directory since the file was written.
  const isUnknown = isOfKafka ? !request.hasServerProperties : file === undefined
  const earlier = isNew ? undefined : { stored: file?.retention ?? {}, isUnknown }
  const { kept, stored } = keptRetention({ ...request, properties }, earlier)

  const given = protectionOf(options)
  // Without the file, only the users and ACLs in the metadata tell that the data was protected.
  const lacking = PROTECTIONS.filter(
    ({ name }) => !isNew && !given.includes(name) && (file?.protection.includes(name) ?? true),
  )
  const held = lacking.length === 0 ? [] : await protectionIn([folder, ...moreFolders])
  const stillHeld = lacking.filter(({ name }) => held.includes(name))
  const needed = file === undefined ? stillHeld : lacking
  // Kafka starts its own directory with the protection of its server.properties, whatever the data has had.
  const mayOpen = request.isUnprotected || (isOfKafka && request.hasServerProperties)
  if (needed.length > 0 && !mayOpen) throw unprotectedError(folder, needed, caller)
  const protection = [...given, ...stillHeld.map(({ name }) => name)]

  return {
    properties: { ...properties, ...Object.fromEntries(kept.map((it) => [it.name, it.value])) },
    notes: kept.length === 0 ? [] : [keptText(kept, isUnknown, request, caller)],
    started: () => writeDataFile(folder, { retention: stored, protection }),
  }
}

/** Most starts do not load the code that reads the metadata. */
async function protectionIn(folders: readonly string[]): Promise<Protection[]> {
  const { storedProtection } = await import('@actorlog/broker/stored-protection')
  return storedProtection(folders)
}

function unprotectedError(
  folder: string,
  lacking: typeof PROTECTIONS,
  caller: Caller,
): ActorlogError {
  const spell = (option: string): string =>
    caller === 'command' ? `--${option}` : `the option ${option}`
  const what = lacking.map((it) => it.what).join(' and ')
  const flags = lacking.map(({ flag }) => spell(flag)).join(' and ')
  return new ActorlogError(
    'UNPROTECTED_DATA',
    `the data in ${shortPath(folder)} is protected by ${what}, which this start lacks`,
    { hint: `add ${flags}; to open the data to every client, add ${spell('unprotected')}` },
  )
}

function keptText(
  kept: readonly KeptSetting[],
  isUnknown: boolean,
  request: DataRequest,
  caller: Caller,
): string {
  const values = kept.map(({ name, value }) => `${name}=${value}`).join(', ')
  const flags =
    caller === 'command'
      ? kept.map(({ name, asked }) => `--set ${name}=${asked}`).join(' ')
      : `config: { ${kept.map(({ name, asked }) => `'${name}': '${asked}'`).join(', ')} }`
  if (request.isBorrowed)
    return `the data belongs to another project, so it keeps ${values}. To shorten that, add --name`
  const why = isUnknown
    ? 'the data does not tell its earlier retention, so nothing expires'
    : 'the data keeps the retention of an earlier start'
  return `${why}: ${values}. To shorten it, start with ${flags}`
}
