// The cluster: who is in it, what it speaks, where its disks are.
const NOBODYS = 'bWFkZS1mb3ItdGVzdHMtMQ'
const quorum = (name, topicName, partitionIndex) => ({
  api: 'DescribeQuorum',
  name,
  body: () => ({ topics: [{ topicName, partitions: [{ partitionIndex }] }] }),
})
const acls = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  principalFilter: null,
  hostFilter: null,
}
const rule = {
  resourceType: 2,
  resourceName: 'orders',
  resourcePatternType: 3,
  principal: 'User:ann',
  host: '*',
  operation: 3,
  permissionType: 3,
}

export const clusterSteps = [
  {
    api: 'Metadata',
    name: 'of all topics',
    body: (version) => ({
      topics: version === 0 ? [] : null,
      ...(version >= 4 ? { allowAutoTopicCreation: false } : {}),
    }),
  },
  {
    api: 'Metadata',
    name: 'of some',
    body: (version) => ({
      topics: ['orders', 'nowhere', 'a b', 'orders'].map((name) => ({ name })),
      ...(version >= 4 ? { allowAutoTopicCreation: false } : {}),
      ...(version >= 8 ? { includeTopicAuthorizedOperations: true } : {}),
      ...(version >= 8 && version <= 10 ? { includeClusterAuthorizedOperations: true } : {}),
    }),
  },
  { api: 'Metadata', name: 'of none', from: 1, body: () => ({ topics: [] }) },
  {
    api: 'Metadata',
    name: 'by ids',
    from: 12,
    body: (_version, told) => ({
      topics: [
        { name: null, topicId: told.orders },
        { name: null, topicId: NOBODYS },
      ],
    }),
  },
  {
    api: 'Metadata',
    name: 'by id and name',
    from: 10,
    body: (_version, told) => ({ topics: [{ name: 'orders', topicId: told.orders }] }),
  },
  { api: 'Metadata', name: 'by neither', from: 10, body: () => ({ topics: [{ name: null }] }) },
  { api: 'ApiVersions', name: 'of a nameless client', body: () => ({}) },
  {
    api: 'ApiVersions',
    name: 'of a client',
    from: 3,
    body: () => ({ clientSoftwareName: 'a-client', clientSoftwareVersion: '1.0' }),
  },
  {
    api: 'ApiVersions',
    name: 'of a client with a strange name',
    from: 3,
    body: () => ({ clientSoftwareName: '-', clientSoftwareVersion: '' }),
  },
  ...[1, 2, 7].map((endpointType) => ({
    api: 'DescribeCluster',
    name: `of type ${endpointType}`,
    from: endpointType === 1 ? 0 : 1,
    body: (version) => ({
      includeClusterAuthorizedOperations: true,
      ...(version >= 1 ? { endpointType } : {}),
    }),
  })),
  {
    api: 'DescribeCluster',
    name: 'with the fenced',
    from: 2,
    body: () => ({ includeFencedBrokers: true }),
  },
  quorum('of the metadata', '__cluster_metadata', 0),
  quorum('of another partition', '__cluster_metadata', 1),
  quorum('of another topic', 'orders', 0),
  { api: 'DescribeQuorum', name: 'of nothing', body: () => ({ topics: [] }) },
  { api: 'DescribeLogDirs', name: 'all', body: () => ({ topics: null }) },
  {
    api: 'DescribeLogDirs',
    name: 'some',
    body: () => ({
      topics: [
        { topic: 'orders', partitions: [0, 9] },
        { topic: 'nowhere', partitions: [0] },
      ],
    }),
  },
  { api: 'DescribeLogDirs', name: 'none', body: () => ({ topics: [] }) },
  { api: 'UnregisterBroker', name: 'that is none', body: () => ({ brokerId: 9 }) },
  ...[
    ['into no directory of the broker', '/nowhere', 'orders', [0, 9]],
    ['of an unknown topic', '/nowhere', 'nowhere', [0]],
  ].map(([name, path, topic, partitions]) => ({
    api: 'AlterReplicaLogDirs',
    name,
    body: () => ({ dirs: [{ path, topics: [{ name: topic, partitions }] }] }),
  })),
  { api: 'AlterReplicaLogDirs', name: 'of nothing', body: () => ({ dirs: [] }) },
  ...[
    ['to where it is', 'orders', 0, [1]],
    ['to an unknown broker', 'orders', 0, [9]],
    ['to nobody', 'orders', 0, []],
    ['back, though it never left', 'orders', 0, null],
    ['of an unknown partition', 'orders', 9, [1]],
    ['of an unknown topic', 'nowhere', 0, [1]],
  ].map(([name, topic, partitionIndex, replicas]) => ({
    api: 'AlterPartitionReassignments',
    name,
    body: () => ({
      timeoutMs: 5000,
      topics: [{ name: topic, partitions: [{ partitionIndex, replicas }] }],
    }),
  })),
  ...[
    ['all', null],
    ['some', [{ name: 'orders', partitionIndexes: [0, 9] }]],
    ['of an unknown topic', [{ name: 'nowhere', partitionIndexes: [0] }]],
  ].map(([name, topics]) => ({
    api: 'ListPartitionReassignments',
    name,
    body: () => ({ timeoutMs: 5000, topics }),
  })),
  ...[
    ['of an unknown feature', 'no.such', 1],
    ['to a level that nobody has', 'metadata.version', 999],
  ].map(([name, feature, maxVersionLevel]) => ({
    api: 'UpdateFeatures',
    name,
    body: (version) => ({
      timeoutMs: 5000,
      featureUpdates: [{ feature, maxVersionLevel, ...(version >= 1 ? { upgradeType: 1 } : {}) }],
      ...(version >= 1 ? { validateOnly: true } : {}),
    }),
  })),
  ...[
    ['DescribeAcls', { ...acls, patternTypeFilter: 1, operation: 1, permissionType: 1 }],
    ['DescribeAcls', { ...acls, patternTypeFilter: 3, operation: 99, permissionType: 99 }],
    ['CreateAcls', { creations: [] }],
    ['CreateAcls', { creations: [rule, { ...rule, resourceName: '' }] }],
    ['DeleteAcls', { filters: [] }],
    [
      'DeleteAcls',
      {
        filters: [
          { ...acls, patternTypeFilter: 1, operation: 1, permissionType: 1 },
          { ...acls, patternTypeFilter: 3, operation: 99, permissionType: 99 },
        ],
      },
    ],
    ['SaslHandshake', { mechanism: 'PLAIN' }],
    ['SaslAuthenticate', { authBytes: new Uint8Array(1) }],
  ].map(([api, body], index) => ({
    api,
    name: `without an authorizer, ${index}`,
    // Version 0 has only literal patterns.
    from: (body.filters?.[0] ?? body).patternTypeFilter === 1 ? 1 : 0,
    body: () => body,
  })),
  {
    api: 'AddRaftVoter',
    name: 'to a quorum of fixed voters',
    body: () => ({
      clusterId: null,
      timeoutMs: 5000,
      voterId: 9,
      voterDirectoryId: NOBODYS,
      listeners: [{ name: 'CONTROLLER', host: 'localhost', port: 1 }],
    }),
  },
  {
    api: 'RemoveRaftVoter',
    name: 'from a quorum of fixed voters',
    body: () => ({ clusterId: null, voterId: 9, voterDirectoryId: NOBODYS }),
  },
]
