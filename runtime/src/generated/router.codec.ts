// Written by the codec generator of @actorlog/runtime from actors/router.protocol.ts. Not edited.
import { bytesSize, flag, int32, type CodecMemory, type ProtocolCodec, type Sent } from '../codec/index.ts'
import type { RouterProtocol } from '../actors/router.protocol.ts'

function sizeRouterChunk(body: Sent<RouterProtocol, 'chunk'>): number {
  let size = 16
  size += bytesSize(body.bytes, 'bytes')
  return size
}

function writeRouterChunk(body: Sent<RouterProtocol, 'chunk'>, memory: CodecMemory, at: number): number {
  let end = at + 16
  const i = at >> 2
  let flags0 = 0
  memory.int32[i + 1] = int32(body.from, 'from')
  memory.int32[i + 2] = int32(body.generation, 'generation')
  flags0 |= flag(body.isLast, 1, 'isLast')
  end = memory.putBytes(body.bytes, end)
  memory.int32[i + 0] = flags0
  return end
}

function readRouterChunk(memory: CodecMemory, at: number): Sent<RouterProtocol, 'chunk'> {
  let end = at + 16
  const i = at >> 2
  const flags0 = memory.int32[i + 0] as number
  const _from = memory.int32[i + 1] as number
  const _generation = memory.int32[i + 2] as number
  const _isLast = (flags0 & 1) !== 0
  const _bytes = memory.takeBytes(end)
  end = memory.position
  memory.position = end
  return { type: 'chunk', from: _from, generation: _generation, isLast: _isLast, bytes: _bytes }
}

function bytesInRouterChunk(body: Sent<RouterProtocol, 'chunk'>, views: Uint8Array[]): void {
  views.push(body.bytes)
}

/** How messages of RouterProtocol cross threads. */
export const routerCodec: ProtocolCodec = {
  protocol: 'RouterProtocol',
  fingerprint: 'a726d664a0939504',
  numbers: { chunk: 0 },
  methods: [
    {
      type: 'chunk',
      message: {
        sizeBytesMax: (body) => sizeRouterChunk(body as Sent<RouterProtocol, 'chunk'>),
        encode: (body, memory, at) => writeRouterChunk(body as Sent<RouterProtocol, 'chunk'>, memory, at),
        decode: readRouterChunk,
        bytesOf: (body) => {
          const views: Uint8Array[] = []
          bytesInRouterChunk(body as Sent<RouterProtocol, 'chunk'>, views)
          return views
        },
      },
    },
  ],
}
