// One thread truncates and refills a file as fast as it can, while another sends what it has lent to a socket.
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { join } from 'node:path'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { lendingFiles, limitOpenFiles, newFileChanges } from '@actorlog/io-interfaces'
import { nodeFiles } from '@actorlog/io-node'
import { newMutex, whileHolding } from '../../../packages/broker/src/thread-mutex.ts'
import { descriptorOf } from '../../../packages/io-node/src/region-writer.ts'

const ROUNDS = 1000
const FILE_BYTES = 32 * 1024
/** Within a page, which the truncation would overwrite. */
const CUT = 1000

const shared = workerData ?? {
  path: join(process.argv[2], 'raced'),
  changes: newFileChanges(),
  mutex: newMutex(),
  round: new Int32Array(new SharedArrayBuffer(4)),
}
const exclusive = (section) => whileHolding(shared.mutex, (wait) => wait(), section)
const files = lendingFiles(limitOpenFiles(nodeFiles, 8), { changes: shared.changes, exclusive })

if (isMainThread) {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const reader = connect(server.address().port, '127.0.0.1')
  const [writer] = await once(server, 'connection')
  const chunks = reader[Symbol.asyncIterator]()
  const lender = new Worker(new URL(import.meta.url), { workerData: shared })
  let [sentBytes, wrong, refused] = [0, 0, 0]
  for (let round = 1; round <= ROUNDS; round++) {
    const [loan] = await once(lender, 'message')
    const file = files.borrow(loan)
    // The truncation begins now, and meets the transfers.
    Atomics.store(shared.round, 0, round)
    Atomics.notify(shared.round, 0)
    let left = 0
    for (let count = 1; count > 0; left += count)
      count = file.transferTo(descriptorOf(writer.setNoDelay()), CUT, FILE_BYTES - CUT)
    if (file.hasChanged()) refused++
    file.close()
    sentBytes += left
    while (left > 0) {
      const { value } = await chunks.next()
      if (!value.equals(Buffer.alloc(value.length, byteOf(round)))) wrong++
      left -= value.length
    }
    lender.postMessage(0)
  }
  const isOk = wrong === 0 && refused > 0 && sentBytes > 0
  const megabytes = Math.round(sentBytes / 1e6)
  console.log(
    `${isOk ? 'ok' : 'FAILED'} ${megabytes} MB beside ${refused} truncations: ${wrong} wrong`,
  )
  await lender.terminate()
  reader.destroy()
  writer.destroy()
  server.close()
} else {
  const file = files.open(shared.path, 'create')
  file.write(Buffer.alloc(FILE_BYTES, byteOf(1)), 0)
  for (let round = 1; ; round++) {
    parentPort.postMessage(file.lend())
    Atomics.wait(shared.round, 0, round - 1)
    file.truncate(CUT)
    file.write(Buffer.alloc(FILE_BYTES - CUT, byteOf(round + 1)), CUT)
    await once(parentPort, 'message')
  }
}

/** Never the 0 that a truncation leaves. */
function byteOf(round) {
  return 1 + (round % 255)
}
