// With the timing 'fast', a member keeps its place if an injected fault ends its connection, or makes its client do so.
import { eventually } from '@actorlog/assert/eventually'
import { NodeSockets } from '@actorlog/io-node'
import { errorCodes } from '@actorlog/protocol'
import { findCoordinatorApi, heartbeatApi, joinGroupApi } from '@actorlog/protocol/client'
import { Cluster, type FaultSpec } from 'actorlog'
import t from 'tap'
import { RawConnection } from './fixtures/raw-connection.ts'

t.setTimeout(120_000)

const heartbeats = { calls: { api: 'Heartbeat' } }
const FAULTS: readonly FaultSpec[] = [
  { kind: 'refusal', target: heartbeats, params: { error: 'NOT_COORDINATOR' } },
  { kind: 'lost-answer', target: heartbeats },
  { kind: 'reset', target: { links: { from: 'clients', to: 'broker-1' } }, params: { rate: 1 } },
]

for (const threads of [false, true]) {
  t.test(`threads: ${threads}`, async (t) => {
    await using cluster = await Cluster.start({ port: 'auto', timing: 'fast', threads })
    const address = { host: '127.0.0.1', port: Number(cluster.bootstrapServers.split(':')[1]) }
    const sockets = new NodeSockets()
    const join = async (groupId: string) => {
      const connection = await RawConnection.open(sockets, address)
      await connection.call(findCoordinatorApi, 2, { key: groupId, keyType: 0 })
      const protocols = [{ name: 'range', metadata: new Uint8Array(0) }]
      const request = {
        groupId,
        memberId: '',
        sessionTimeoutMs: 100_000,
        rebalanceTimeoutMs: 100_000,
        protocolType: 'other',
        protocols,
      }
      const joined = await connection.call(joinGroupApi, 3, request)
      t.equal(joined?.errorCode, errorCodes.NONE)
      return { connection, beat: { groupId, memberId: joined?.memberId ?? '', generationId: 1 } }
    }
    for (const spec of FAULTS) {
      const { connection, beat } = await join(spec.kind)
      const fault = await cluster.chaos.inject(spec)
      void connection.call(heartbeatApi, 3, beat)
      await eventually(() => fault.fired > 0, { what: 'the fault has acted' })
      await fault.heal()
      connection.end()
    }
    // This member goes last, so the others would be gone before it.
    ;(await join('killed')).connection.end()
    const membersOf = async (groups: string[]) =>
      (await cluster.admin.describeGroups(groups)).map(({ members }) => members.length)
    await eventually(async () => (await membersOf(['killed']))[0] === 0, {
      what: 'the member is removed',
    })
    t.strictSame(await membersOf(FAULTS.map(({ kind }) => kind)), [1, 1, 1])
  })
}

t.test(
  "with the timing 'kafka', a cluster whose metadata still has a dead broker is not healthy",
  async (t) => {
    await using cluster = await Cluster.start({ brokers: 3, timing: 'kafka' })
    await cluster.chaos.kill(2)
    await t.rejects(cluster.until.healthy({ timeout: '200ms' }), { code: 'TIMED_OUT' })
  },
)
