// Examples and notes for the commands that administer, secure, measure and inspect a cluster.

import type { HelpSection } from './help-text.ts'

const passwordNotes = [
  'Without `--new-password`, `--new-password-file` or the variable `ACTORLOG_NEW_PASSWORD`, a random password is made and printed.',
]

export const brokersHelp: HelpSection = {
  title: 'Brokers, partitions and settings',
  commands: {
    'broker list': { examples: ['actorlog broker list'] },
    'broker describe': { examples: ['actorlog broker describe 1'] },
    'broker add': { examples: ['actorlog broker add --rebalance'] },
    'broker drain': { examples: ['actorlog broker drain 4 --dry-run'] },
    'broker remove': { examples: ['actorlog broker remove 4'] },
    'partition list': { examples: ['actorlog partition list --under-replicated'] },
    'partition elect': {
      examples: ['actorlog partition elect --all', 'actorlog partition elect orders:0'],
    },
    'partition reassign': {
      examples: [
        'actorlog partition reassign orders:0=2,3,1 --wait',
        'actorlog partition reassign orders -r 2 --dry-run --json > plan.json',
        'actorlog partition reassign --plan plan.json',
      ],
      notes: [
        '`--plan` also reads the two JSON files of `kafka-reassign-partitions`: a reassignment, with its `log_dirs`, and a list of topics to move.',
      ],
    },
    'quorum status': { examples: ['actorlog quorum status'] },
    'config get': {
      examples: [
        'actorlog config get num.partitions --origin',
        'actorlog config get -t orders --all',
      ],
    },
    'config set': {
      examples: [
        'actorlog config set log.retention.ms=3600000  # for all brokers',
        'actorlog config set -t orders --delete retention.ms',
      ],
    },
    'feature list': { examples: ['actorlog feature list'] },
    'feature upgrade': { examples: ['actorlog feature upgrade --dry-run'] },
  },
}

export const securityHelp: HelpSection = {
  title: 'Access and quotas',
  commands: {
    acl: { examples: [], notes: ['The options are those of `kafka-acls`.'] },
    'acl list': { examples: ['actorlog acl list --topic orders'] },
    'acl create': {
      examples: [
        'actorlog acl create --allow-principal User:app --producer --topic orders',
        'actorlog acl create --allow-principal User:app --consumer --topic orders --group billing',
      ],
    },
    'acl delete': { examples: ['actorlog acl delete --principal User:app --topic orders -y'] },
    'acl check': {
      examples: ['actorlog acl check --principal User:app --operation write --topic orders'],
    },
    'user list': { examples: ['actorlog user list'] },
    'user create': { examples: ['actorlog user create app'], notes: passwordNotes },
    'user update': {
      examples: ['actorlog user update app --new-password-file password.txt'],
      notes: passwordNotes,
    },
    'user delete': { examples: ['actorlog user delete app -y'] },
    'quota describe': { examples: ['actorlog quota describe user=app'] },
    'quota alter': { examples: ['actorlog quota alter user=app producer_byte_rate=1048576'] },
  },
}

export const inspectionHelp: HelpSection = {
  title: 'Measuring and inspecting',
  commands: {
    'bench produce': { examples: ['actorlog bench produce orders -n 100000 -s 1024'] },
    'bench consume': { examples: ['actorlog bench consume orders -n 100000'] },
    'bench e2e': { examples: ['actorlog bench e2e orders --duration 10s'] },
    'actor list': { examples: ['actorlog actor list --broker 1', 'actorlog actor list --threads'] },
    'actor inspect': { examples: ['actorlog actor inspect broker-1/partition-orders-0'] },
    'actor crash': { examples: ['actorlog actor crash broker-1/partition-orders-0'] },
    'actor stall': { examples: ['actorlog actor stall broker-1/partition-orders-0 --for 5s'] },
    'actor trace': { examples: ["actorlog actor trace 'partition-orders-*' -n 20"] },
    'dump-log': {
      examples: [
        'actorlog dump-log orders-0/00000000000000000000.log --print-data-log',
        'actorlog dump-log ./data --verify',
      ],
      notes: ["The output is that of Kafka's `kafka-dump-log`."],
    },
    'api-versions': { examples: ['actorlog api-versions'] },
  },
}
