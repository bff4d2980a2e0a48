// SaslHandshake where none is in order: on a listener without SASL, or in a session that never ends. The connection
// answers all others itself (network/sasl-connection.ts).
import { errorCodes } from '@actorlog/protocol'
import { saslHandshakeApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'

export const saslHandshakeHandler: ApiHandler = handler({
  api: saslHandshakeApi,
  scatter(_request, _view, { securityProtocol, listenerName, reportError }) {
    const errorCode = errorCodes.ILLEGAL_SASL_STATE
    if (!securityProtocol.startsWith('SASL'))
      reportError(
        errorCode,
        `the client tried to log in with SASL, but listener ${listenerName} has no SASL`,
      )
    return { answer: { errorCode, mechanisms: [] } }
  },
})
