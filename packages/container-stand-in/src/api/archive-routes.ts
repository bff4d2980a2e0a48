// The routes that copy files into a container and out of it.
import { posix } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { packTar, unpackTar } from 'modern-tar'
import { EngineError, LimitError, messageOf, Refusal } from '../decisions/errors.ts'
import { FILE_BYTES_MAX } from '../decisions/limits.ts'
import { bodyOf, type Routes } from './exchange.ts'

const BLOCK_BYTES = 512

export const ARCHIVE_ROUTES: Routes = {
  async 'PUT /containers/*/archive'(exchange) {
    const { engine, key, query } = exchange
    const entries = await entriesOf(await bodyOf(exchange, FILE_BYTES_MAX))
    const container = engine.container(key)
    const { files } = container
    const awaited = files.lastMissed
    let isAwaited = false
    for (const { header, data } of entries) {
      const path = posix.join('/', query.get('path') ?? '', header.name)
      const status = {
        isFolder: header.type === 'directory',
        mode: (header.mode ?? 0o644) & 0o7777,
      }
      if (status.isFolder) {
        files.setStatus(path, status)
        continue
      }
      if (header.type !== 'file')
        throw new Refusal(`the ${header.type} ${path} in a container`, 'copy a plain file')
      const content = data ?? new Uint8Array()
      // Node's module copies its start script again after a restart, when the script has run already.
      const wasRead = !files.unread.has(path) && files.read(path)?.equals(content)
      files.write(path, content, 'replace')
      files.setStatus(path, status)
      isAwaited ||= path === awaited
      if (!wasRead) files.unread.add(path)
    }
    const isStart = isAwaited && container.isUp
    files.hasStartCopy ||= isStart
    files.isNextCopyAwaited = false
    engine.changes.announce()
    if (isStart) await container.awaitReady(exchange.signal)
    // Otherwise the module would wait for its ready line until its time is over.
    if (isStart && !container.isUp && container.exitCode !== 0 && container.lastFailure !== '')
      throw new EngineError(409, `the container has ended: ${container.lastFailure}`)
    return [200]
  },
  async 'GET /containers/*/archive'({ engine, key, query, response }) {
    const path = query.get('path') ?? ''
    const { files } = engine.container(key)
    const { isFolder, mode = 0o644 } = files.stat(path) ?? {}
    if (isFolder) throw new Refusal(`a copy of the folder ${path}`, 'copy each file')
    const body = files.read(path)
    if (body === undefined)
      throw new EngineError(
        404,
        `Could not find the file ${path}: actorlog has only the files that were put into the container`,
      )
    const header = { name: posix.basename(path), size: body.length, mode, mtime: new Date() }
    response.setHeader(
      'X-Docker-Container-Path-Stat',
      Buffer.from(JSON.stringify(header)).toString('base64'),
    )
    response.setHeader('Content-Type', 'application/x-tar').write(await packTar([{ header, body }]))
    return undefined
  },
}

async function entriesOf(body: Buffer): ReturnType<typeof unpackTar> {
  try {
    const tar =
      body[0] === 0x1f && body[1] === 0x8b
        ? gunzipSync(body, { maxOutputLength: FILE_BYTES_MAX })
        : body
    // Python's module sends its archive without the two empty blocks that end it.
    const end = Buffer.alloc(tar.length % BLOCK_BYTES === 0 ? 2 * BLOCK_BYTES : 0)
    return await unpackTar(Buffer.concat([tar, end]), { strict: true })
  } catch (error) {
    if (error instanceof RangeError) throw new LimitError(FILE_BYTES_MAX, 'bytes in an archive')
    throw new EngineError(400, `invalid tar archive: ${messageOf(error)}`)
  }
}
