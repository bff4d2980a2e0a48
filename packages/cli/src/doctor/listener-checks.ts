// Checks the addresses that a local cluster advertises on each listener, and its certificates. The commands may get in
// another way than clients do, so their own connection proves nothing about these.
import { once } from 'node:events'
import { connect, isIP } from 'node:net'
import { checkServerIdentity, connect as connectTls } from 'node:tls'
import { isLoopback } from '@actorlog/listeners/addresses'
import type { RunFile } from '../control/run-file.ts'
import { type Endpoint, endpointsOf } from '../listeners/endpoints.ts'
import { type Finding, failed, ok, warning } from './finding.ts'

const REACH_MS = 3000

/** One finding for each listener of each broker. */
export function checkListeners(run: RunFile): Promise<Finding[]> {
  return Promise.all(endpointsOf(run).map(checkEndpoint))
}

async function checkEndpoint(endpoint: Endpoint): Promise<Finding> {
  const { brokerId, listener, host, port } = endpoint
  const check = `broker ${brokerId}`
  const where = `${listener}://${host}:${port}`
  try {
    const fault = await certificateFault(endpoint)
    if (fault === undefined) return ok(check, `listens at ${where}`)
    return failed(check, `${where}: ${fault}`, 'give it a current certificate for that host')
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : error
    const detail = `advertises ${where}: ${code === 'ABORT_ERR' ? 'no answer' : code}`
    return isLoopback(host)
      ? failed(check, detail, 'it must run, and advertise the port that it listens on')
      : warning(check, detail, 'right only if that address is for containers or other machines')
  }
}

/** Connects, and says why clients would refuse the certificate, whichever authorities they trust. */
async function certificateFault({ protocol, host, port }: Endpoint): Promise<string | undefined> {
  const signal = AbortSignal.timeout(REACH_MS)
  // Nothing is sent, so the peer need not be trusted.
  const secure = protocol.endsWith('SSL')
    ? connectTls({ host, port, servername: isIP(host) ? '' : host, rejectUnauthorized: false })
    : undefined
  const socket = secure ?? connect({ host, port })
  try {
    await once(socket, secure === undefined ? 'connect' : 'secureConnect', { signal })
    const certificate = secure?.getPeerCertificate()
    if (certificate === undefined) return undefined
    if (Date.parse(certificate.valid_to) < Date.now())
      return `the certificate expired on ${certificate.valid_to}`
    return checkServerIdentity(host, certificate) && `the certificate does not name ${host}`
  } finally {
    socket.destroy()
  }
}
