// Sends, as the client `raw`, one request that our client has no call for, to a cluster of one broker.
import { connect, type Socket } from 'node:net'
import { type ConnectionOptions, connect as connectTls } from 'node:tls'
import { Reader } from '@actorlog/bytes'
import { type Api, encodeRequest, readResponseHeader } from '@actorlog/protocol'
import type { Cluster } from './cluster/cluster.ts'

export async function ask<Q, QI, R, RI>(
  cluster: Cluster,
  api: Api<Q, QI, R, RI>,
  apiVersion: number,
  request: QI,
  tls?: ConnectionOptions,
): Promise<R> {
  const socket = sent(cluster, api, apiVersion, request, tls).end()
  return decoded(api, apiVersion, Buffer.concat(await socket.toArray()))
}

/** Closes only after the response, since the history leaves out the responses to a client that has gone. */
export async function askAndStay<Q, QI, R, RI>(
  cluster: Cluster,
  api: Api<Q, QI, R, RI>,
  apiVersion: number,
  request: QI,
): Promise<R> {
  let frame = Buffer.alloc(0)
  for await (const chunk of sent(cluster, api, apiVersion, request)) {
    frame = Buffer.concat([frame, chunk])
    if (frame.length >= 4 && frame.length >= 4 + frame.readInt32BE()) break
  }
  return decoded(api, apiVersion, frame)
}

function sent<Q, QI, R, RI>(
  cluster: Cluster,
  api: Api<Q, QI, R, RI>,
  apiVersion: number,
  request: QI,
  tls?: ConnectionOptions,
): Socket {
  const to = { port: Number(cluster.bootstrapServers.split(':')[1]), host: '127.0.0.1' }
  const socket = tls ? connectTls({ ...to, ...tls }) : connect(to)
  const header = { apiVersion, correlationId: 1, clientId: 'raw' }
  socket.write(Buffer.concat(encodeRequest(api, header, request)))
  return socket
}

function decoded<Q, QI, R, RI>(api: Api<Q, QI, R, RI>, apiVersion: number, frame: Buffer): R {
  const reader = new Reader(frame.subarray(4))
  readResponseHeader(reader, api.responseHeaderVersion(apiVersion))
  return api.response.decode(reader, apiVersion)
}
