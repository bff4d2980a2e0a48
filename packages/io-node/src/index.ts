export { monotonicMs, nodeClock, wallClockMs } from './clock.ts'
export { descriptorLimit, descriptorRemedy } from './descriptors.ts'
export { nodeFiles } from './files.ts'
export { type MachineLimits, machineLimits } from './machine-limits.ts'
export { withFfi } from './native-functions.ts'
export { makePrivateFolder } from './private-folder.ts'
export {
  describeProcess,
  identifyProcess,
  markProcess,
  type ProcessLook,
  type ProcessMark,
} from './process-identity.ts'
export { isProcessAlive } from './processes.ts'
export { NodeRandom } from './random.ts'
export { sendPathOf } from './sendfile.ts'
export { NodeSockets } from './sockets.ts'
export { spawnCodeOf } from './spawn-code.ts'
export { systemCodeOf } from './system-code.ts'
export { startTimer } from './timer.ts'
export { TLS_FAILURE, type TlsOptions, tlsClientSockets } from './tls-client.ts'
export { certificatesOf, versionOf } from './tls-files.ts'
export { secureContextOptions } from './tls-server.ts'
export { NodeTokens } from './tokens.ts'
