// node kafkajs.mjs FOLDER SASL_SSL_PORT TOKEN: kafkajs produces with each of its mechanisms.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'

const [folder, port, token] = process.argv.slice(2)
const { Kafka, logLevel } = createRequire(`${folder}/client/`)('kafkajs')
const user = { username: 'user', password: 'secret' }
const oauthBearerProvider = async () => ({ value: token })

for (const mechanism of ['plain', 'scram-sha-256', 'scram-sha-512', 'oauthbearer']) {
  const producer = new Kafka({
    brokers: [`localhost:${port}`],
    ssl: { ca: readFileSync(`${folder}/ca.pem`) },
    sasl: { mechanism, ...user, oauthBearerProvider },
    logLevel: logLevel.NOTHING,
  }).producer()
  try {
    await producer.connect()
    await producer.send({ topic: 'foreign', messages: [{ value: mechanism }] })
    console.log(`ok kafkajs: ${mechanism}`)
  } catch (error) {
    console.log(`FAILED kafkajs: ${mechanism}\n${error.stack}`)
  }
  await producer.disconnect()
}
