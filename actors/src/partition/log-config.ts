// The settings of a log, from those of its topic and its broker.
import type { TopicConfig } from '@actorlog/config'
import type { LogConfig } from '@actorlog/storage'
import type { BrokerView } from '../view/broker-view.ts'

/** The current settings of one log; each call draws a new roll jitter. */
export function logConfig(config: TopicConfig, view: BrokerView): LogConfig {
  // A compacted topic rolls early enough for its newest records to be compacted in time.
  const segmentMs = config.isCompacted
    ? Math.min(config.segmentMs, config.maxCompactionLagMs)
    : config.segmentMs
  return {
    segmentBytes: config.segmentBytes,
    segmentMs,
    rollJitterMs: Math.min(config.segmentJitterMs, segmentMs),
    rollDraw: view.draw(),
    segmentIndexBytes: config.segmentIndexBytes,
    indexIntervalBytes: config.indexIntervalBytes,
    producerIdExpirationMs: view.settings.number('producer.id.expiration.ms'),
    inflatedRecordBytesMax: config.maxDecompressedMessageBytes,
  }
}
