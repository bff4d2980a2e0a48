// Settings: of topics, brokers and groups, in every layer; and what cannot be set.
const [TOPIC, BROKER, LOGGER, CLIENT_METRICS, GROUP] = [2, 4, 8, 16, 32]
const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3]

const describe = (name, resources, more = {}) => ({
  api: 'DescribeConfigs',
  name,
  body: (version) => ({
    resources: resources.map(([resourceType, resourceName, configurationKeys = null]) => {
      return { resourceType, resourceName, configurationKeys }
    }),
    ...(version >= 1 ? { includeSynonyms: true } : {}),
    ...(version >= 3 ? { includeDocumentation: more.documentation ?? false } : {}),
  }),
})

const alter = (name, resourceType, resourceName, configs, validateOnly = false) => ({
  api: 'IncrementalAlterConfigs',
  name,
  body: () => ({
    resources: [
      {
        resourceType,
        resourceName,
        configs: configs.map(([name, configOperation, value = null]) => {
          return { name, configOperation, value }
        }),
      },
    ],
    validateOnly,
  }),
})

const replace = (name, resourceType, resourceName, configs) => ({
  api: 'AlterConfigs',
  name,
  body: () => ({
    resources: [
      {
        resourceType,
        resourceName,
        configs: configs.map(([name, value]) => ({ name, value })),
      },
    ],
    validateOnly: false,
  }),
})

export const configSteps = [
  alter('of a topic', TOPIC, 'orders', [['retention.ms', SET, '1000000']]),
  alter('a list, longer', TOPIC, 'orders', [['cleanup.policy', APPEND, 'compact']]),
  alter('a list, shorter', TOPIC, 'orders', [['cleanup.policy', SUBTRACT, 'compact']]),
  alter('no list, longer', TOPIC, 'orders', [['retention.ms', APPEND, '5']]),
  alter('back to the default', TOPIC, 'orders', [['retention.ms', DELETE]]),
  alter('by an unknown operation', TOPIC, 'orders', [['retention.ms', 9, '5']]),
  alter('an unknown setting', TOPIC, 'orders', [['no.such', SET, '5']]),
  alter('a wrong value', TOPIC, 'orders', [['retention.ms', SET, 'long']]),
  alter('a null', TOPIC, 'orders', [['retention.ms', SET]]),
  alter('twice the same', TOPIC, 'orders', [
    ['retention.ms', SET, '1'],
    ['retention.ms', SET, '2'],
  ]),
  alter('of an unknown topic', TOPIC, 'nowhere', [['retention.ms', SET, '5']]),
  alter('of a nameless topic', TOPIC, '', [['retention.ms', SET, '5']]),
  alter('only checked', TOPIC, 'orders', [['retention.ms', SET, '5']], true),
  alter('of all brokers', BROKER, '', [['log.retention.ms', SET, '7000000']]),
  alter('of one broker', BROKER, '1', [['log.retention.ms', SET, '8000000']]),
  alter('of one broker, fixed', BROKER, '1', [['log.dirs', SET, '/tmp']]),
  alter('of one broker, for all', BROKER, '', [['listeners', SET, 'PLAINTEXT://:1']]),
  alter('of another broker', BROKER, '2', [['log.retention.ms', SET, '5']]),
  alter('of no broker', BROKER, 'one', [['log.retention.ms', SET, '5']]),
  alter('of a logger', LOGGER, '1', [['kafka', SET, 'WARN']]),
  alter('of a group', GROUP, 'readers', [['consumer.session.timeout.ms', SET, '50000']]),
  alter('of a group, out of range', GROUP, 'readers', [['consumer.session.timeout.ms', SET, '1']]),
  alter('of client metrics', CLIENT_METRICS, 'all', [['interval.ms', SET, '5000']]),
  alter('of nothing known', 99, 'x', [['a', SET, 'b']]),
  replace('of a topic', TOPIC, 'orders', [['retention.ms', '2000000']]),
  replace('a wrong value', TOPIC, 'orders', [['retention.ms', 'long']]),
  replace('a null', TOPIC, 'orders', [['retention.ms', null]]),
  replace('of an unknown topic', TOPIC, 'nowhere', [['retention.ms', '5']]),
  replace('of one broker', BROKER, '1', [['log.retention.ms', '9000000']]),
  replace("of one broker, with a topic's key", BROKER, '1', [
    ['log.retention.ms', '9000000'],
    ['cleanup.policy', 'delete'],
  ]),
  alter('of one broker, an unknown setting', BROKER, '1', [['no.such', SET, '5']]),
  alter('of all brokers, an unknown setting', BROKER, '', [['no.such', SET, '5']]),
  describe('of a topic', [[TOPIC, 'orders']]),
  describe('of a topic, documented', [[TOPIC, 'orders', ['retention.ms', 'cleanup.policy']]], {
    documentation: true,
  }),
  describe('of topics that are none', [
    [TOPIC, 'nowhere'],
    [TOPIC, 'a b'],
    [TOPIC, ''],
  ]),
  describe('of one broker', [[BROKER, '1']]),
  describe('of all brokers', [[BROKER, '']]),
  describe('of another broker', [[BROKER, '2']]),
  describe('of groups', [
    [GROUP, 'readers'],
    [GROUP, ''],
  ]),
  describe('of client metrics', [
    [CLIENT_METRICS, 'all'],
    [CLIENT_METRICS, ''],
  ]),
  describe('of nothing known', [[99, 'x']]),
  { api: 'ListConfigResources', name: 'all', body: () => ({}) },
  ...[TOPIC, BROKER, LOGGER, CLIENT_METRICS, GROUP, 99].map((type) => ({
    api: 'ListConfigResources',
    name: `of type ${type}`,
    from: 1,
    body: () => ({ resourceTypes: [type] }),
  })),
]
