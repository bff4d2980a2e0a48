// Regions of real files over TCP: the guarantees of the Sockets door with sendfile, and bytes that a truncation meets
// in the socket.
import { once } from 'node:events'
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type File, socketsSuite } from '@actorlog/io-interfaces'
import t from 'tap'
import { nodeFiles } from './files.ts'
import { withFfi } from './native-functions.ts'
import { descriptorOf, RegionWriter } from './region-writer.ts'
import { sendPathOf } from './sendfile.ts'
import { NodeSockets } from './sockets.ts'

const folder = mkdtempSync(join(tmpdir(), 'actorlog-sendfile-'))
const files: File[] = []
t.teardown(() => {
  for (const file of files) file.close()
  rmSync(folder, { recursive: true })
})
const { path, reason } = sendPathOf(folder)
const withSendfile = { skip: path === 'copy' && reason }

function fileOf(bytes: Uint8Array, position = 0): File {
  const file = nodeFiles.open(join(folder, `${files.length}`), 'create')
  files.push(file)
  file.write(bytes, position)
  return file
}

let [transferred, copied] = [0, 0]

function regionOf(bytes: Uint8Array) {
  const file = fileOf(bytes, 11)
  return {
    length: bytes.length,
    read(target: Uint8Array, from: number) {
      copied += target.length
      return file.read(target, 11 + from) === target.length
    },
    transferTo(socket: number, from: number) {
      const count = file.transferTo?.(socket, 11 + from, bytes.length - from) ?? 0
      transferred += count
      return count
    },
  }
}

for (const { name, run } of socketsSuite.filter((each) => each.name.includes('region'))) {
  t.test(name, async (t) => {
    const problem = await new Promise((done) => run(new NodeSockets(), '127.0.0.1', done, regionOf))
    t.equal(problem, undefined)
  })
}

t.test('the full sockets above copied next to nothing', withSendfile, async (t) => {
  t.ok(copied > 0 && copied < transferred / 10, `${copied} copied, ${transferred} transferred`)
})

for (const cut of [0, 1000, 8192, 20_000]) {
  t.test(`a truncation at ${cut} does not change bytes that were sent`, withSendfile, async (t) => {
    const before = Buffer.alloc(32_768, 1)
    const file = fileOf(before)
    const server = createServer().listen(0, '127.0.0.1')
    t.teardown(() => server.close())
    await once(server, 'listening')
    const reader = connect((server.address() as AddressInfo).port, '127.0.0.1').pause()
    const [writer] = await once(server, 'connection')
    t.equal(file.transferTo?.(descriptorOf(writer), 0, before.length), before.length)
    file.truncate(cut)
    t.equal(file.size(), cut)
    file.write(Buffer.alloc(before.length, 2), cut)
    writer.end()
    t.ok(before.equals(Buffer.concat(await reader.toArray())), 'the reader has the old bytes')
    const after = Buffer.alloc(cut + 1)
    file.read(after, 0)
    t.equal(after.indexOf(2), cut)
    t.equal(after.indexOf(0), -1)
  })
}

const MIB = 1024 * 1024
const spareBytes = ({ path }: File) => statSync(path).blocks * 512 - statSync(path).size

/** A file that has grown by 8 MiB and then by a byte, on a disk with that much free space. */
function grown(freeBytes: number): File {
  const { space } = nodeFiles
  nodeFiles.space = () => ({ totalBytes: 8192 * MIB, freeBytes })
  try {
    const file = fileOf(new Uint8Array(8 * MIB))
    file.write(new Uint8Array(1), 8 * MIB)
    return file
  } finally {
    nodeFiles.space = space
  }
}

t.test('a growing file has blocks allocated ahead, until it is closed', withSendfile, async (t) => {
  const file = grown(4096 * MIB)
  t.equal(file.size(), 8 * MIB + 1)
  t.ok(spareBytes(file) > MIB / 2)
  file.close()
  t.equal(statSync(file.path).size, 8 * MIB + 1)
  t.ok(spareBytes(file) < MIB / 2)
})

t.test('nothing is allocated ahead on a nearly full disk', withSendfile, async (t) => {
  t.ok(spareBytes(grown(100 * MIB)) < MIB / 2)
})

t.test('one append to a large file allocates nothing ahead', withSendfile, async (t) => {
  const { path } = fileOf(new Uint8Array(10), 64 * MIB)
  t.ok(statSync(path).blocks * 512 < MIB)
})

t.test('blocks that a kill has left are freed by the next writer', withSendfile, async (t) => {
  const file = nodeFiles.open(grown(4096 * MIB).path, 'update')
  file.write(new Uint8Array(1), file.size())
  file.close()
  t.equal(statSync(file.path).size, 8 * MIB + 2)
  t.ok(spareBytes(file) < MIB / 2)
})

t.test('bytes beyond the end, and closed files, are not sent', withSendfile, async (t) => {
  const file = fileOf(new Uint8Array(100))
  t.same([file.prefetch?.(0, 100), file.prefetch?.(1, 5000)], [true, false])
  file.close()
  // It gets the number of the closed one.
  fileOf(new Uint8Array(100))
  t.equal(file.transferTo?.(1, 0, 100), 0)
})

t.test('regions for this machine leave without pacing', withSendfile, async (t) => {
  const server = createServer().listen(0, '127.0.0.1')
  t.teardown(() => server.close())
  await once(server, 'listening')
  const reader = connect((server.address() as AddressInfo).port, '127.0.0.1')
  t.teardown(() => reader.destroy())
  const [writer] = await once(server, 'connection')
  new RegionWriter(writer, () => {}).add([regionOf(Buffer.from('a'))])
  const [IPPROTO_TCP, TCP_CONGESTION] = [6, 13]
  const name = Buffer.alloc(16)
  const result = withFfi(({ dlopen }) =>
    dlopen(null, {
      getsockopt: { arguments: ['int32', 'int32', 'int32', 'buffer', 'buffer'], return: 'int32' },
    }).functions.getsockopt(
      descriptorOf(writer),
      IPPROTO_TCP,
      TCP_CONGESTION,
      name,
      Int32Array.of(name.length),
    ),
  )
  t.same([result, name.toString().replaceAll('\0', '')], [0, 'reno'])
  writer.destroy()
})
