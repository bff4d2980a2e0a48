// Checks a cluster as its clients see it from here. A bootstrap address that works says nothing about the addresses
// that the brokers advertise, which is the usual trouble with containers.

import type { Admin, BrokerDescription } from '@actorlog/client'
import { type Liveness, livenessOf, withoutUnfenced } from '@actorlog/operations'
import { plural } from '@actorlog/user-io/text'
import type { RunFile } from '../control/run-file.ts'
import { type Finding, failed, ok, warning } from './finding.ts'

const REACH_MS = 3000

/** `run` is the file of a local cluster, which names all of its listeners. */
export async function checkCluster(admin: Admin, run?: RunFile): Promise<Finding[]> {
  const { brokers, controllerId, clusterId } = await admin.describeCluster()
  // Brokers name one of themselves as the controller, even while the quorum has no leader.
  const [liveness, reached] = await Promise.all([
    livenessOf(admin, 2 * REACH_MS),
    run?.listeners === undefined
      ? checkBrokers(admin, brokers)
      : (await import('./listener-checks.ts')).checkListeners(run),
  ])
  const cluster =
    controllerId < 0 || !liveness.hasController
      ? failed('cluster', `${clusterId} has no controller`, 'start a majority of its brokers')
      : ok('cluster', `${clusterId}, ${plural(brokers.length, 'broker')}`)
  return [cluster, ...reached, await checkPartitions(admin, liveness)]
}

function checkBrokers(admin: Admin, brokers: readonly BrokerDescription[]): Promise<Finding[]> {
  return Promise.all(
    brokers.map(({ id, host, port }) =>
      admin.apiVersions(id, { timeout: REACH_MS }).then(
        () => ok(`broker ${id}`, `answers at ${host}:${port}`),
        (error: Error) =>
          failed(
            `broker ${id}`,
            `advertises ${host}:${port}: ${error.message}`,
            'it must run, and advertise an address that this machine reaches',
          ),
      ),
    ),
  )
}

async function checkPartitions(admin: Admin, liveness: Liveness): Promise<Finding> {
  const names = (await admin.listTopics({ internal: true })).map(({ name }) => name)
  const all = (await admin.describeTopics(names, { offsets: false }))
    .flatMap((it) => it.partitions)
    .map((it) => withoutUnfenced(it, liveness))
  const offline = all.filter(({ leader }) => leader < 0).length
  const behind = all.filter(({ isr, replicas }) => isr.length < replicas.length).length
  const fix = 'actorlog partition list'
  if (offline > 0) return failed('partitions', `${offline} of ${all.length} without a leader`, fix)
  if (behind > 0) return warning('partitions', `${behind} of ${all.length} under-replicated`, fix)
  return ok('partitions', `${all.length}, all in sync`)
}
