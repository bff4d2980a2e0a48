// Starts the SDK. Its exporters are set by the environment.
const { HttpInstrumentation } = require('@opentelemetry/instrumentation-http')
const { KafkaJsInstrumentation } = require('@opentelemetry/instrumentation-kafkajs')
const { NodeSDK } = require('@opentelemetry/sdk-node')

const instrumentations = [new HttpInstrumentation(), new KafkaJsInstrumentation()]
module.exports = new NodeSDK({ instrumentations, autoDetectResources: false })
module.exports.start()
// The instrumentation sees only `require`.
require('node:http')
