// The room that allocates producer ids: one per broker.

/** What the room of producer ids understands. */
export interface ProducerIdsProtocol {
  /** A producer id that is unique in the cluster; -1 with an error code when there is none. */
  allocate(message: object): { readonly errorCode: number; readonly producerId: number }
}
