// Whose directories a folder holds, and what is said when they cannot be one cluster.
import { ZERO_UUID } from '@actorlog/bytes'
import { type Files, MemoryFiles, replaceWhole } from '@actorlog/io-interfaces'
import { encodeQuorumState, snapshotBytes, snapshotFileName } from '@actorlog/raft'
import { writeMetaProperties } from '@actorlog/storage'
import t from 'tap'
import { findHomes, type HomesError, newHomes } from './homes.ts'
import { membersOf, propsOf } from './member.ts'

function home(files: Files, folder: string, nodeId: number, clusterId = 'ours'): void {
  files.makeFolder(folder)
  writeMetaProperties(files, folder, { clusterId, nodeId })
}

function votes(files: Files, folder: string, voters: number[] | undefined): void {
  files.makeFolder(`${folder}/__cluster_metadata-0`)
  const state = { epoch: 1, leaderId: 1, votedId: undefined, votedDirectoryId: '' }
  const text = encodeQuorumState(state, voters)
  replaceWhole(files, `${folder}/__cluster_metadata-0/quorum-state`, Buffer.from(text))
}

/** As Kafka's storage tool does it for controllers that the log lists. */
function formatted(files: Files, folder: string, ids: readonly number[]): void {
  const id = { endOffset: 0, epoch: 0 }
  const kRaftVersionFeature = { minSupportedVersion: 0, maxSupportedVersion: 1 }
  const voters = ids.map((voterId) => {
    return { voterId, voterDirectoryId: ZERO_UUID, endpoints: [], kRaftVersionFeature }
  })
  const bytes = Buffer.concat([...snapshotBytes(id, { lastTimestamp: 0, voters }, [])])
  files.makeFolder(`${folder}/__cluster_metadata-0`)
  replaceWhole(files, `${folder}/__cluster_metadata-0/${snapshotFileName(id)}`, bytes)
}

function find(files: Files, brokers: number, moreFolders: string[] = []) {
  const folder = '/data'
  return findHomes(files, {
    brokers,
    folder,
    moreFolders,
    host: 'localhost',
    ports: [],
    properties: {},
  })
}

t.test('a new cluster has its brokers in folders of their numbers', async (t) => {
  const homes = [
    { id: 1, folder: '/data/broker-1', moreFolders: [] },
    { id: 2, folder: '/data/broker-2', moreFolders: [] },
  ]
  t.same(find(new MemoryFiles(), 2), { clusterId: undefined, homes })
  const [first] = findHomes(new MemoryFiles(), {
    brokers: 1,
    folder: undefined,
    host: '',
    ports: [],
    properties: {},
  }).homes
  t.same(first, { id: 1, folder: '/broker-1', moreFolders: [] }, 'in memory')
})

t.test('the directory of one Kafka node, whatever its number', async (t) => {
  const files = new MemoryFiles()
  home(files, '/data', 101)
  files.makeFolder('/data/orders-0')
  votes(files, '/data', [101])
  t.match(find(files, 1), { clusterId: 'ours', homes: [{ id: 101, folder: '/data' }] })
  t.throws(() => find(files, 3), { code: 'BROKERS_MISSING', message: /broker 101 alone/ })
})

t.test(
  'directories side by side, whatever their names; who is new gets a free number',
  async (t) => {
    const files = new MemoryFiles()
    home(files, '/data/kafka-b', 0)
    home(files, '/data/kafka-a', 2)
    files.makeFolder('/data/lost+found')
    const { homes } = find(files, 3)
    t.match(homes, [
      { id: 0, folder: '/data/kafka-b' },
      { id: 1, folder: '/data/broker-1' },
      { id: 2, folder: '/data/kafka-a' },
    ])
    t.throws(() => find(files, 1), { code: 'BROKERS_LEFT_OUT', hint: /start 2 brokers/ })
  },
)

t.test('controllers apart have folders that say so, and stay the controllers', async (t) => {
  const files = new MemoryFiles()
  const homes = (brokers: number, controllers: number) => {
    const options = { brokers, controllers, folder: '/data', host: '', ports: [], properties: {} }
    return findHomes(files, options).homes.map(({ folder }) => folder.slice('/data/'.length))
  }
  t.same(homes(2, 1), ['broker-1', 'broker-2', 'controller-3'])
  for (const [id, name] of ['broker-1', 'broker-2', 'controller-3'].entries()) {
    home(files, `/data/${name}`, id + 1)
  }
  t.same(homes(3, 1), ['broker-1', 'broker-2', 'controller-3', 'broker-4'])
  t.throws(() => homes(2, 0), { code: 'OTHER_CONTROLLERS', message: /on nodes 3, but 0/ })
})

t.test('what is no whole cluster is refused before anything is opened', async (t) => {
  const files = new MemoryFiles()
  const refused = (code: HomesError['code'], message: RegExp) => {
    t.throws(() => find(files, 3), { name: 'HomesError', code, message })
  }
  home(files, '/data/a', 1)
  votes(files, '/data/a', [1, 2, 3])
  refused('BROKERS_MISSING', /missing: 2, 3/)
  home(files, '/data/b', 1)
  votes(files, '/data/b', [1])
  refused('SEVERAL_DIRECTORIES', /broker 1 .+ in both \/data\/a and \/data\/b/)
  home(files, '/data/b', 2, 'theirs')
  refused('SEVERAL_CLUSTERS', /ours, theirs/)
})

t.test('a broker with several disks, new or taken over', async (t) => {
  const files = new MemoryFiles()
  t.match(find(files, 1, ['/second']).homes, [{ id: 1, moreFolders: ['/second/broker-1'] }])
  home(files, '/data/b', 7)
  home(files, '/data/a', 7)
  votes(files, '/data/b', [7])
  const beside = { id: 7, folder: '/data/b', moreFolders: ['/data/a'] }
  t.same(find(files, 1).homes, [beside], 'the first is the one with the metadata')
  home(files, '/second', 7)
  const elsewhere = { ...beside, moreFolders: ['/data/a', '/second', '/third/broker-7'] }
  t.same(find(files, 1, ['/second', '/third']).homes, [elsewhere])
})

t.test("a Kafka node's log.dirs, and one more", async (t) => {
  const files = new MemoryFiles()
  home(files, '/data', 101)
  votes(files, '/data', [101])
  home(files, '/second', 101)
  const node = { id: 101, folder: '/data', moreFolders: ['/second', '/third'] }
  t.same(find(files, 1, ['/second', '/third']).homes, [node])
})

t.test('of very many brokers the first ones vote', async (t) => {
  const options = { brokers: 100, host: '', ports: [], folder: undefined, properties: {} }
  const members = membersOf(options, newHomes(options, []))
  const seen = members.map((member) => propsOf(member, members, 'ours', options).voters.join())
  t.same(new Set(seen), new Set([Array.from({ length: 31 }, (_, at) => at + 1).join()]))
})

t.test('who comes when there is metadata already has no say in it', async (t) => {
  const files = new MemoryFiles()
  /** The voters that each broker is started with. */
  const voters = (brokers: number) => {
    const options = { brokers, host: '', ports: [], folder: '/data', properties: {} }
    const members = membersOf(options, findHomes(files, options).homes)
    const props = members.map((member) => propsOf(member, members, 'ours', options))
    t.ok(props.every(({ isController }) => isController))
    return props.map((its) => its.voters.join())
  }
  home(files, '/data/broker-1', 1)
  t.same(voters(3), ['1,2,3', '1,2,3', '1,2,3'], 'nobody has led yet')
  formatted(files, '/data/broker-1', [1])
  t.same(voters(3), ['1', '1', '1'], 'it was formatted to lead alone')
  const name = snapshotFileName({ endOffset: 0, epoch: 0 })
  replaceWhole(files, `/data/broker-1/__cluster_metadata-0/${name}`, new Uint8Array(9))
  t.same(voters(3), ['1,2,3', '1,2,3', '1,2,3'], 'what is damaged says nothing')
  votes(files, '/data/broker-1', [1])
  t.same(voters(3), ['1', '1', '1'], 'the new ones would be a majority that knows of no topic')
  for (const id of [2, 3]) {
    home(files, `/data/broker-${id}`, id)
    votes(files, `/data/broker-${id}`, [1])
  }
  t.same(voters(4), ['1', '1', '1', '1'])
  for (const id of [1, 2, 3]) votes(files, `/data/broker-${id}`, undefined)
  t.same(voters(4), ['1,2,3', '1,2,3', '1,2,3', '1,2,3'], 'the log says who votes')
})
