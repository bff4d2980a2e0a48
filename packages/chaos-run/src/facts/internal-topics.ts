// The topics that are no output of an application.

/** Whether Kafka, or a framework such as Kafka Streams or Quix Streams, keeps this topic for itself. */
export function isInternalTopic(topic: string): boolean {
  return /^__|^(changelog|repartition)__|-(changelog|repartition)$/.test(topic)
}
