// Requests between brokers: Kafka's own, encoded as Kafka encodes them, with records in parts of their own, so that
// they can travel as descriptors. Numbers are int32.
type Int32 = number

/** A whole request without its frame, in the parts that `encodeParts` makes. */
export interface GateProtocol {
  request(message: {
    readonly from: Int32
    readonly apiKey: Int32
    readonly apiVersion: Int32
    readonly parts: Uint8Array[]
  }): {
    /** NOT_CONTROLLER or REQUEST_TIMED_OUT when the request itself got no answer. */
    readonly errorCode: Int32
    readonly parts: Uint8Array[]
  }
}
