// A new process takes over a processor's partition: from its start, over its state, to its first committed output.
import assert from 'node:assert/strict'
import { withSystem } from './entity-loads.ts'
import { type Load, MIB } from './load.ts'

const KEYS = 10_000
const STATE_BYTES = 1000
/** Two connections for each of which ApiVersions is asked (4), and Metadata (1). */
const CONNECTING = 5
/** FindCoordinator, JoinGroup twice, and SyncGroup. */
const JOINING = 4
/** FindCoordinator, InitProducerId, and the two requests of the transaction that marks the changelog. */
const FENCING = 4
/** A fetch of the input, and a commit. */
const FIRST_RECORD = 3

export const RESTORE_LOAD: Load = {
  name: 'restore',
  // To take over idle partitions is work that has to be done, and one key has no state to speak of.
  ignores: ['idlePartitions', 'hasOneKey', 'handlerMs'],
  meters: ['virtual'],
  needs() {
    const fetches = Math.ceil((KEYS * STATE_BYTES) / MIB)
    // The group's generation, the new epoch, and two transactions of five writes.
    const writes = 12
    const roundTrips = CONNECTING + JOINING + FENCING + fetches + FIRST_RECORD
    return { roundTrips, writes, handlerCalls: 0 }
  },
  async run(stage) {
    const { observer, product } = stage
    await observer.admin.createTopics(['in', 'out'].map((name) => ({ name, partitions: 1 })))
    const last = `k-${KEYS - 1}`
    const notes = product.processor('notes', {
      input: 'in',
      state: () => ({ note: '' }),
      process(state, { key, value }) {
        state.note += String(value)
        if (String(key) === last) this.send('out', { key, value: state.note })
      },
    })
    const value = 'x'.repeat(STATE_BYTES)
    const writer = observer.producer()
    await writer.sendAll(
      'in',
      Array.from({ length: KEYS }, (_, at) => ({ key: `k-${at}`, value })),
    )
    await using reader = observer.consumer({
      topics: 'out',
      from: 'earliest',
      isolation: 'read_committed',
    })
    const outputs = reader[Symbol.asyncIterator]()
    const nextOutput = async (): Promise<string> => String((await outputs.next()).value?.value)
    await withSystem({ ...stage, client: observer }, async (system) => {
      await system.run(notes)
      assert.equal(await nextOutput(), value)
    })
    await writer.send('in', { key: last, value: '!' })
    await withSystem(stage, (system) =>
      stage.measure(async () => {
        const [output] = await Promise.all([nextOutput(), system.run(notes)])
        assert.equal(output, `${value}!`)
      }),
    )
  },
}
