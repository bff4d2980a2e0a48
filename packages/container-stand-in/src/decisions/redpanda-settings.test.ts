// What Redpanda's flags and files become, and what is refused.
import t from 'tap'
import { redpandaConfig, redpandaFlags } from './redpanda-config.ts'
import { redpandaSettings } from './redpanda-settings.ts'

function settingsOf(flags: string, node?: string, cluster?: string) {
  const read = (path: string) => (path.endsWith('/.bootstrap.yaml') ? cluster : node)
  return redpandaSettings(redpandaConfig(redpandaFlags(flags.match(/\S+/g) ?? []), read), ['own'])
}

t.test('flags win over the files', async (t) => {
  t.same(
    settingsOf(
      '--kafka-addr in://0.0.0.0,out://0.0.0.0:19092 --advertise-kafka-addr=in://own --advertise-kafka-addr out://localhost:1 --schema-registry-addr :18081 --seeds own --node-id 3 --set redpanda.enable_transactions=false',
      'redpanda: { node_id: 2, kafka_api: { port: 1 }, admin: { port: 2 }, kafka_api_tls: [{ enabled: false }] }',
      'kafka_batch_max_bytes: 500\nenable_sasl: false',
    ),
    {
      broker: {
        'node.id': '3',
        'auto.create.topics.enable': 'false',
        'message.max.bytes': '500',
        listeners: 'IN://0.0.0.0:9092,OUT://0.0.0.0:19092',
        'advertised.listeners': 'IN://own:9092,OUT://localhost:1',
        'listener.security.protocol.map': 'IN:PLAINTEXT,OUT:PLAINTEXT',
      },
      ports: { registry: [18_081], proxy: [8082], admin: [2] },
      ignored: ['redpanda.enable_transactions'],
    },
  )
})

t.test('protection, other nodes and mistakes are named', async (t) => {
  for (const [why, flags, node, cluster] of [
    [
      /authentication_method sasl/,
      '',
      'redpanda: { kafka_api: [{ port: 1, authentication_method: sasl }] }',
    ],
    [
      /http_basic/,
      '',
      'schema_registry: { schema_registry_api: [{ port: 1, authentication_method: http_basic }] }',
    ],
    [/kafka_api_tls/, '', 'redpanda: { kafka_api_tls: [{ enabled: true }] }'],
    [/kafka_api_tls/, '--set redpanda.kafka_api_tls[0].enabled=true'],
    [/authentication_method/, '--set redpanda.kafka_api[0].authentication_method=sasl'],
    [/kafka_enable_authorization/, '', '', 'kafka_enable_authorization: true'],
    [/several containers/, '--seeds other:33145'],
    [
      /several containers/,
      '',
      'redpanda: { seed_servers: [{ host: { address: other, port: 1 } }] }',
    ],
    [/redpanda start --unheard-of/, '--unheard-of'],
    [/redpanda.yaml is not YAML/, '', 'a: ['],
  ] as const)
    t.throws(() => settingsOf(flags, node, cluster), why)
})
