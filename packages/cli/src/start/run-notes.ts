// The counts, facts and history of a broker in a container of `exec --docker`, as a file of its report.
import { once } from 'node:events'
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { serialize } from 'node:v8'
import type { Cluster } from '@actorlog/broker'
import { notesOf } from '@actorlog/cluster-history/facts'
import { NOTES_SOCKET } from '../container-stand-in.ts'
import { type ContainerSummary, summaryOf } from '../exec/container-outcomes.ts'
import type { StartOptions } from '../start/start-options.ts'

/** The content of the file. It has no summary if the broker died before anybody asked. */
export interface RunNotes {
  readonly summary?: ContainerSummary
  readonly isFinal: boolean
}

/** Writes the notes whenever the proxy asks. Resolves to the function that writes them at the shutdown. */
export async function serveNotes(
  cluster: Cluster,
  folder: string,
  { ownClient, reportsRecords }: StartOptions,
): Promise<() => Promise<unknown>> {
  const [path, socketPath] = [join(folder, `${Date.now()}.notes`), join(folder, NOTES_SOCKET)]
  let isFinal = false
  let records: ContainerSummary['records'] = {
    records: [],
    notes: ['a container ended before its records were read'],
  }
  const write = (notes: RunNotes): void => {
    writeFileSync(`${path}.new`, serialize(notes))
    renameSync(`${path}.new`, path)
  }
  const update = async (): Promise<boolean> => {
    try {
      const summary = summaryOf(await notesOf(cluster).read('run'))
      // Before the read too, since `docker stop` may kill this process meanwhile.
      write({ summary: { ...summary, records }, isFinal })
      if (reportsRecords) {
        const { readTraceRecords } = await import('@actorlog/test-traces/trace')
        records = await readTraceRecords({ brokers: cluster, ownClient })
        write({ summary: { ...summary, records }, isFinal })
      }
      return true
    } catch (error) {
      process.stderr.write(`the notes for exec were not written: ${error}\n`)
      return false
    }
  }
  mkdirSync(folder, { recursive: true })
  write({ isFinal })
  rmSync(socketPath, { force: true })
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy())
    void update().then((isWritten) => socket.end(isWritten ? 'written' : ''))
  })
  await once(server.listen(socketPath), 'listening')
  return () => {
    isFinal = true
    server.close()
    return update()
  }
}
