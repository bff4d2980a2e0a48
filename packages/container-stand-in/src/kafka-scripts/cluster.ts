// `kafka-cluster`: cluster-id, list-endpoints, api-versions and unregister-controller. Compose files use the first as a
// health check.

import { ActorlogError, type Client } from '@actorlog/client'
import { errorCodes } from '@actorlog/protocol'
import { describeClusterApi, unregisterControllerApi } from '@actorlog/protocol/client'
import { printApiVersions } from './api-versions.ts'
import {
  type Call,
  connected,
  expectNoError,
  isBeforeRelease,
  print,
  type Script,
} from './script.ts'

const CONNECTION = ['bootstrap-server', 'command-config', 'config']

export const cluster: Script = {
  flags: {
    switches: ['include-fenced-brokers'],
    valued: ['config', 'id'],
    short: { b: 'bootstrap-server', c: 'command-config', i: 'id' },
    subcommands: {
      'cluster-id': CONNECTION,
      'list-endpoints': [...CONNECTION, 'include-fenced-brokers'],
      'api-versions': CONNECTION,
      'unregister-controller': [...CONNECTION, 'id'],
    },
  },
  async run(call) {
    const { flags } = call
    const action = actionOf(call)
    const file = flags.one('command-config', 'config')
    if (flags.has('config') && !isBeforeRelease(call, 4, 2)) {
      print(
        call,
        'Option --config has been deprecated and will be removed in a future version. Use --command-config instead.',
      )
    }
    await connected(call, (client) => action(call, client), { file })
  },
}

function actionOf({ flags }: Call): (call: Call, client: Client) => Promise<void> {
  const subcommand = flags.subcommand()
  if (subcommand === 'cluster-id') return printId
  if (subcommand === 'list-endpoints') return printEndpoints
  if (subcommand === 'api-versions') return printApiVersions
  const id = flags.number('id', -(2 ** 31)) ?? Number(flags.required('id'))
  return (call, client) => unregisterController(call, client, id)
}

async function unregisterController(
  call: Call,
  client: Client,
  controllerId: number,
): Promise<void> {
  // Kafka's tool takes a cluster without the API for no failure.
  const response = await client
    .request(unregisterControllerApi, { controllerId })
    .catch((error: unknown) => {
      if (error instanceof ActorlogError && error.code === 'UNSUPPORTED_VERSION') return undefined
      throw error
    })
  if (response === undefined || response.errorCode === errorCodes.UNSUPPORTED_VERSION) {
    print(call, 'The target cluster does not support the controller unregistration API.')
    call.warn('it needs metadata.version 33, which actorlog has with --kafka-version 4.4')
    return
  }
  expectNoError(response)
  print(call, `Controller ${controllerId} is no longer registered.`)
}

async function printId(call: Call, { admin }: Client): Promise<void> {
  print(call, `Cluster ID: ${(await admin.describeCluster()).clusterId}`)
}

async function printEndpoints(call: Call, client: Client): Promise<void> {
  const includeFencedBrokers = call.flags.has('include-fenced-brokers')
  const { brokers } = expectNoError(
    await client.request(describeClusterApi, {
      includeClusterAuthorizedOperations: false,
      includeFencedBrokers,
    }),
  )
  const hostWidth = Math.max(0, ...brokers.map(({ host }) => host.length))
  const rackWidth = Math.max(0, ...brokers.map(({ rack }) => rack?.length ?? 0)) || 10
  const widths = [10, hostWidth, 10, rackWidth, 10, 15]
  const rows = brokers
    .toSorted((a, b) => a.brokerId - b.brokerId)
    .map((it) => [
      it.brokerId,
      it.host,
      it.port,
      it.rack,
      it.isFenced ? 'fenced' : 'unfenced',
      'broker',
    ])
  for (const row of [['ID', 'HOST', 'PORT', 'RACK', 'STATE', 'ENDPOINT_TYPE'], ...rows])
    print(call, widths.map((width, at) => `${row[at]}`.padEnd(width)).join(' '))
}
