// Under a debugger, the producers and consumers of a cluster that ends with this process wait out a breakpoint.

import type { Duration, ProducerOptions } from '@actorlog/client'
import { breakpointAllowanceMs } from '@actorlog/io-node/thread-options'

export function producerAllowingBreakpoints(options: ProducerOptions): ProducerOptions {
  const ms = breakpointAllowanceMs()
  if (ms === 0) return options
  const hasTransactions = options?.transactionalId !== undefined
  return { deliveryTimeout: ms, ...(hasTransactions && { transactionTimeout: ms }), ...options }
}

export function consumerAllowingBreakpoints<
  Options extends {
    readonly group?: string | undefined
    readonly groupProtocol?: string | undefined
    readonly sessionTimeout?: Duration | undefined
  },
>(options: Options): Options {
  const ms = breakpointAllowanceMs()
  // With the protocol 'consumer' the brokers set the timeout.
  const hasSession = options?.group !== undefined && options.groupProtocol !== 'consumer'
  return ms > 0 && hasSession ? { sessionTimeout: ms, ...options } : options
}
