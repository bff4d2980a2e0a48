// SaslAuthenticate outside an exchange. The connection answers all others itself (network/sasl-connection.ts).
import { errorCodes } from '@actorlog/protocol'
import { saslAuthenticateApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'

export const saslAuthenticateHandler: ApiHandler = handler({
  api: saslAuthenticateApi,
  scatter: () => ({
    answer: {
      errorCode: errorCodes.ILLEGAL_SASL_STATE,
      errorMessage: 'SaslAuthenticate request received after successful authentication',
      authBytes: new Uint8Array(0),
    },
  }),
})
