// Whether a cluster has what Kafka 4.4 has brought. It may be Apache Kafka, so its feature levels decide.

import type { Admin, CallOptions } from '@actorlog/client'

/** metadata.version 4.4-IV1, from which the host of an ACL may be a range. */
const KAFKA_4_4_LEVEL = 32

/** Whether the brokers know the settings of Kafka 4.4, and read a host such as `10.0.0.0/8` as a range. */
export async function supportsKafka44(admin: Admin, options?: CallOptions): Promise<boolean> {
  const features = await admin.describeFeatures(options)
  return features.some(
    ({ name, maxLevel }) => name === 'metadata.version' && maxLevel >= KAFKA_4_4_LEVEL,
  )
}
