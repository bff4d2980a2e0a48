// Users, quotas, tokens and telemetry. Changes reach the image of Kafka's broker a moment after their response.
const step = (api, name, body, more) => ({ api, name, body: () => body, ...more })
const entity = (entityType, entityName) => ({ entityType, entityName })
const quota = (parts, key, value) => ({ entity: parts, ops: [{ key, value, remove: false }] })
const bytes = Uint8Array.of(1, 2, 3)
const user = (name, mechanism, iterations) => {
  return { name, mechanism, iterations, salt: bytes, saltedPassword: bytes }
}
/** The texts of errors are our own. */
const withoutTexts = {
  shown: (answer) =>
    JSON.parse(
      JSON.stringify(answer, (key, value) => (key === 'errorMessage' ? undefined : value)),
    ),
}

export const securitySteps = [
  step(
    'AlterUserScramCredentials',
    'valid and invalid',
    {
      deletions: [{ name: 'nobody', mechanism: 1 }],
      upsertions: [
        user('ann', 1, 4096),
        user('', 1, 4096),
        user('few', 2, 1),
        user('odd', 0, 4096),
      ],
    },
    withoutTexts,
  ),
  step(
    'DescribeUserScramCredentials',
    'of all',
    { users: null },
    { ...withoutTexts, until: ({ results }) => results.length > 0 },
  ),
  step(
    'DescribeUserScramCredentials',
    'of some',
    { users: ['ann', 'nobody', 'twice', 'twice'].map((name) => ({ name })) },
    withoutTexts,
  ),
  step(
    'AlterClientQuotas',
    'valid and invalid',
    {
      validateOnly: false,
      entries: [
        quota([entity('user', 'ann')], 'producer_byte_rate', 1000),
        quota([entity('user', 'ann'), entity('client-id', null)], 'request_percentage', 0.5),
        quota([entity('ip', '192.0.2.1')], 'connection_creation_rate', 5),
        quota([entity('user', 'half')], 'consumer_byte_rate', 0.5),
        quota([entity('user', 'zero')], 'consumer_byte_rate', 0),
        quota([entity('user', 'key')], 'connection_creation_rate', 1),
        quota([entity('group', 'a')], 'producer_byte_rate', 1),
      ],
    },
    withoutTexts,
  ),
  step(
    'DescribeClientQuotas',
    'of all',
    { components: [], strict: false },
    { ...withoutTexts, until: ({ entries }) => entries.length > 0 },
  ),
  ...[
    ['of one user', [['user', 0, 'ann']], false],
    ['of one user alone', [['user', 0, 'ann']], true],
    ['of the default client', [['client-id', 1, null]], false],
    ['of an unknown type', [['group', 2, null]], false],
    [
      'of addresses and users',
      [
        ['ip', 2, null],
        ['user', 2, null],
      ],
      false,
    ],
  ].map(([name, parts, strict]) => {
    const components = parts.map(([entityType, matchType, match]) => ({
      entityType,
      matchType,
      match,
    }))
    return step('DescribeClientQuotas', name, { components, strict }, withoutTexts)
  }),
  step(
    'CreateDelegationToken',
    'in plaintext',
    { renewers: [], maxLifetimeMs: -1 },
    { shown: ({ errorCode }) => ({ errorCode }) },
  ),
  step(
    'RenewDelegationToken',
    'in plaintext',
    { hmac: bytes, renewPeriodMs: 1 },
    { shown: ({ errorCode }) => ({ errorCode }) },
  ),
  step(
    'ExpireDelegationToken',
    'in plaintext',
    { hmac: bytes, expiryTimePeriodMs: 1 },
    { shown: ({ errorCode }) => ({ errorCode }) },
  ),
  step('DescribeDelegationToken', 'in plaintext', { owners: null }),
  // Kafka advertises these two only with a plug-in that receives metrics, so they are not compared.
  step('GetTelemetrySubscriptions', 'of a new client', {}),
  step('PushTelemetry', 'of an unknown client', {}),
]
