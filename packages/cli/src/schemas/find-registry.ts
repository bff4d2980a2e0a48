// Finds the schema registry that a command means, and the credentials for it.

import { assert } from '@actorlog/assert'
import { propertiesInVariables } from '@actorlog/listeners/clients'
import type { RegistryConnection } from '@actorlog/schema-registry/client'
import { readTextFile, withoutPemComments } from '@actorlog/user-io/input'
import { usageError } from '../command-error.ts'
import type { NamedRegistry } from '../connection/registry-properties.ts'
import { expectRunning, findRunning } from '../control/find-running.ts'
import { type RunFile, runningClusters } from '../control/run-file.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { sameCommand } from '../output/suggestion.ts'
import { warner } from '../output/warning.ts'
import { announceDeletion } from '../project/deletion-target.ts'
import { expectOwnInVariables } from '../project/inherited-variables.ts'
import { brokersInVariables, brokersVariable, mayNameOtherBrokers } from '../session.ts'
import { clustersAt } from '../start/port-owner.ts'

/** How long a server may take before the next one of its registry is tried. */
const PROBE_MS = 5_000

/**
 * The registry at `url`; or else that of the client properties, of the cluster that `--name` names, of
 * SCHEMA_REGISTRY_URL, or of the running cluster. With `-b`, the running cluster is not the one that is meant.
 * Undefined if there is none. `own` says what of `globals` was typed for the registry, and not for brokers.
 */
export async function findRegistry(
  io: Io,
  globals: Globals,
  url: string | undefined,
  own: { readonly login?: boolean; readonly ca?: boolean } = {},
): Promise<RegistryConnection | undefined> {
  const typed = Object.fromEntries(globals.client.properties.map((it) => it.split(/=(.*)/s, 2)))
  const at = (
    url: string,
    properties: Readonly<Record<string, string | undefined>>,
  ): RegistryConnection => {
    const caFile = properties['ssl.ca.location']
    const ca = caFile === undefined ? undefined : readTextFile(caFile, withoutPemComments)
    return { url, ca, username: properties['sasl.username'], password: properties['sasl.password'] }
  }
  if (url !== undefined) {
    await announceDeletion(io, { address: url })
    return at(url, typed)
  }
  const named = await namedInProperties(io, globals)
  if (named !== undefined) {
    const login = { username: typed['sasl.username'], password: typed['sasl.password'] }
    const isTyped = hasTypedUrl(globals)
    // What may be meant for the brokers does not go to a registry that only a file names.
    const access = {
      ...(isTyped && at('', typed)),
      ...named.access,
      ...(own.login && { ...login, token: undefined }),
      ...(own.ca && { ca: at('', typed).ca }),
    }
    const found = await firstReachable(named.urls.map((url) => ({ ...access, url })))
    await announceDeletion(io, { address: found.url })
    return found
  }
  const variable = io.env['SCHEMA_REGISTRY_URL']
  // Credentials in the environment go only to the address in it.
  if (variable && globals.name === undefined) {
    await expectOwnInVariables(io, 'SCHEMA_REGISTRY_URL')
    await announceDeletion(io, { address: variable, variable: 'SCHEMA_REGISTRY_URL' })
    return at(variable, { ...propertiesInVariables(io.env), ...typed })
  }
  if (globals.brokers !== undefined) return undefined
  // The ids in another cluster's records mean other schemas.
  if (globals.name === undefined && mayNameOtherBrokers(globals)) return undefined
  const run = await (globals.name === undefined ? findUnnamed(io) : expectRunning(io, globals.name))
  const ofRun = run?.schemaRegistry
  if (run === undefined || ofRun === undefined) return undefined
  const brokers = globals.name === undefined ? brokersVariable(io.env) : undefined
  await announceDeletion(
    io,
    brokers === undefined
      ? { name: run.name, address: ofRun.url }
      : { address: run.bootstrapServers, variable: brokers },
  )
  if (!globals.client.sasl) return ofRun
  return { ...ofRun, ...at(ofRun.url, typed), token: undefined }
}

function hasTypedUrl({ client }: Globals): boolean {
  return client.properties.some((it) => /^\s*schema\.registry\.url\s*=/.test(it))
}

/** `--name` overrides the brokers of a file, and so its registry too, if the named cluster has one. */
async function namedInProperties(io: Io, globals: Globals): Promise<NamedRegistry | undefined> {
  const { client, name, brokers } = globals
  const isTyped = hasTypedUrl(globals)
  if (client.file === undefined && !isTyped) return undefined
  const isOverridden = !isTyped && name !== undefined && brokers === undefined
  if (isOverridden && (await expectRunning(io, name)).schemaRegistry !== undefined) return undefined
  const { registryInProperties } = await import('../connection/registry-properties.ts')
  return await registryInProperties(client, warner(io, globals))
}

/** Of the servers of one registry. The last is not tried, so that the command's own request tells what is wrong. */
async function firstReachable(servers: readonly RegistryConnection[]): Promise<RegistryConnection> {
  const [first, ...others] = servers
  assert(first !== undefined, 'a registry has a server')
  if (others.length === 0) return first
  const { SchemaRegistryClient } = await import('@actorlog/schema-registry/client')
  const isDown = await new SchemaRegistryClient(first).subjects({ timeout: PROBE_MS }).then(
    () => false,
    (error: unknown) => Object(error).retriable === true,
  )
  return isDown ? await firstReachable(others) : first
}

/** The running cluster; if the environment names brokers, as after `chaos env`, only the one that has them. */
async function findUnnamed(io: Io): Promise<RunFile | undefined> {
  const brokers = brokersInVariables(io.env)
  if (brokers === undefined) return await findRunning(io, undefined)
  return (await runningClusters(io.env)).find((run) => run.bootstrapServers === brokers)
}

/**
 * For a command that writes schema ids to the brokers at `bootstrap`. Throws if those have their own registry, and
 * SCHEMA_REGISTRY_URL would lead `findRegistry` to another one, where an id means another schema.
 */
export async function expectRegistryOfBrokers(
  io: Io,
  globals: Globals,
  url: string | undefined,
  bootstrap: string | undefined,
): Promise<void> {
  const variable = io.env['SCHEMA_REGISTRY_URL']
  if (!variable || url !== undefined || globals.name !== undefined) return
  if ((await namedInProperties(io, globals)) !== undefined) return
  const [written] = await clustersAt(io.env, bootstrap?.split(',') ?? [])
  const own = written?.run?.schemaRegistry
  if (written === undefined || own === undefined || !URL.canParse(variable)) return
  const { origin } = new URL(variable)
  const [owner] = await clustersAt(io.env, [origin])
  if (owner?.name === written.name) return
  const other = owner === undefined ? `at ${origin}` : `of cluster "${owner.name}"`
  throw usageError(
    `SCHEMA_REGISTRY_URL points to the registry ${other}, but the records go to cluster "${written.name}", which has its own; unset the variable, or choose with --schema-registry`,
    sameCommand(io, { add: ['--schema-registry', own.url] }),
  )
}

/** As `findRegistry`, for a command that needs one. */
export async function expectRegistry(
  io: Io,
  globals: Globals,
  url: string | undefined,
): Promise<RegistryConnection> {
  const found = await findRegistry(io, globals, url)
  if (found !== undefined) return found
  throw usageError(
    'no schema registry is known: pass --schema-registry URL',
    'actorlog start --schema-registry',
  )
}
