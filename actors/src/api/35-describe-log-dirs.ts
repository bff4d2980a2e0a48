// DescribeLogDirs: what this broker keeps on its disks. Version notes: v3 a top-level error; v4 the size of each disk;
// v5 cordoned directories (KIP-1066).
import { knowsCordons } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { describeLogDirsApi } from '@actorlog/protocol/client'
import type { KeptLog, LogDir } from '../protocols/host-protocol.ts'
import { type ApiHandler, askAll, handler, roomAsk } from './api.ts'

export const describeLogDirsHandler: ApiHandler = handler({
  api: describeLogDirsApi,
  scatter({ topics }, view) {
    const asked =
      topics &&
      new Set(
        topics.flatMap(({ topic, partitions }) => partitions.map((index) => `${topic}-${index}`)),
      )
    const areCordonsKnown = knowsCordons(view.image)
    const describe = ({ path, errorCode, totalBytes, freeBytes, ...dir }: LogDir) => ({
      errorCode,
      logDir: path,
      isCordoned: areCordonsKnown && dir.isCordoned === true,
      topics: topicsOf(
        dir.logs.filter(({ topic, partition }) => asked?.has(`${topic}-${partition}`) ?? true),
      ),
      totalBytes,
      usableBytes: freeBytes,
    })
    const asks = view.hosts.map((host) => roomAsk(host, { type: 'logDirs' }))
    return askAll(asks, (replies) => {
      const isWhole = replies.every((reply) => reply !== undefined)
      const errorCode = isWhole ? errorCodes.NONE : errorCodes.REQUEST_TIMED_OUT
      const results = isWhole ? merged(replies.flatMap(({ dirs }) => dirs)).map(describe) : []
      return { answer: { throttleTimeMs: 0, errorCode, results } }
    })
  },
})

/** Every thread reports every directory, with its own logs. A directory has failed if one of them says so. */
function merged(dirs: readonly LogDir[]): LogDir[] {
  const byPath = new Map<string, LogDir>()
  for (const dir of dirs) {
    const known = byPath.get(dir.path)
    if (known === undefined || dir.errorCode !== errorCodes.NONE) byPath.set(dir.path, dir)
    else if (known.errorCode === errorCodes.NONE) {
      byPath.set(dir.path, { ...known, logs: [...known.logs, ...dir.logs] })
    }
  }
  return [...byPath.values()]
}

function topicsOf(logs: readonly KeptLog[]) {
  const topics = new Map<string, KeptLog[]>()
  for (const log of logs) {
    const its = topics.get(log.topic)
    if (its === undefined) topics.set(log.topic, [log])
    else its.push(log)
  }
  return [...topics].map(([name, its]) => ({
    name,
    partitions: its.map(({ partition, sizeBytes, lag, isFuture }) => ({
      partitionIndex: partition,
      partitionSize: sizeBytes,
      offsetLag: lag,
      isFutureKey: isFuture,
    })),
  }))
}
