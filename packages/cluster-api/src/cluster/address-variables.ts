// The environment variables in which common clients and frameworks look for the brokers.

type FrameworkVariable = 'SPRING_KAFKA_BOOTSTRAP_SERVERS' | 'Quix__Broker__Address'
type AddressVariable = 'KAFKA_BROKERS' | 'KAFKA_BOOTSTRAP_SERVERS' | FrameworkVariable

export function addressVariables(bootstrapServers: string): Record<AddressVariable, string> {
  return {
    KAFKA_BROKERS: bootstrapServers,
    KAFKA_BOOTSTRAP_SERVERS: bootstrapServers,
    ...frameworkVariables(bootstrapServers),
  }
}

/** The variables that a framework reads unasked. */
export function frameworkVariables(bootstrapServers: string): Record<FrameworkVariable, string> {
  return {
    SPRING_KAFKA_BOOTSTRAP_SERVERS: bootstrapServers,
    Quix__Broker__Address: bootstrapServers,
  }
}
