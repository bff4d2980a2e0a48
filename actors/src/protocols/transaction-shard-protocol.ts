// What one shard of transaction coordination understands: the requests about transactional ids whose partition of
// __transaction_state this broker leads.
import type {
  Transaction,
  TransactionCall,
  TransactionFilter,
  TransactionListing,
  TransactionResponse,
} from '@actorlog/transactions'
import type { CoordinatorProtocol } from './coordinator-protocol.ts'

/** What a shard of transaction coordination understands. */
export interface TransactionShardProtocol extends CoordinatorProtocol {
  call(message: { readonly call: TransactionCall }): { readonly response: TransactionResponse }
  /** The transaction is null with any error, and for an unknown id. */
  describe(message: { readonly transactionalId: string }): {
    readonly errorCode: number
    readonly transaction: Transaction | null
  }
  list(message: { readonly filter: TransactionFilter }): {
    readonly errorCode: number
    readonly transactions: readonly TransactionListing[]
  }
}
