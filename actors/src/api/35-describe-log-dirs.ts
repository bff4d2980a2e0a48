// DescribeLogDirs: what this broker keeps on its disks. Version notes: v3 a top-level error; v4 the size of each disk;
// v5 cordoned directories (KIP-1066).
import { knowsCordons } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { describeLogDirsApi } from '@actorlog/protocol/client/35-describe-log-dirs'
import type { KeptLog } from '../view/broker-view.ts'
import { type ApiHandler, handler } from './api.ts'

export const describeLogDirsHandler: ApiHandler = handler({
  api: describeLogDirsApi,
  scatter({ topics }, view) {
    const asked =
      topics &&
      new Set(
        topics.flatMap(({ topic, partitions }) => partitions.map((index) => `${topic}-${index}`)),
      )
    const areCordonsKnown = knowsCordons(view.image)
    const results = view.logDirs().map(({ path, errorCode, totalBytes, freeBytes, ...dir }) => ({
      errorCode,
      logDir: path,
      isCordoned: areCordonsKnown && dir.isCordoned === true,
      topics: topicsOf(
        dir.logs.filter(({ topic, partition }) => asked?.has(`${topic}-${partition}`) ?? true),
      ),
      totalBytes,
      usableBytes: freeBytes,
    }))
    return { answer: { throttleTimeMs: 0, errorCode: errorCodes.NONE, results } }
  },
})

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
