// Settings of Apache Kafka's brokers that are accepted here but have no effect, with the reason, so that operators are
// not misled. `test/src/style/settings.test.ts` keeps the list accurate.

const REASONS: readonly (readonly [why: string, names: RegExp])[] = [
  [
    'use --brokers, --port and --dir instead',
    /^(early\.start\.listeners|inter\.broker\.listener\.name|log\.dirs?|metadata\.log\.dir|process\.roles)$/,
  ],
  ['regular expressions are matched again whenever topics change', /^group\.consumer\.regex\./],
  [
    'share groups always use the simple assignor and the share coordinator',
    /^group\.share\.(assignors|persister\.)/,
  ],
  ['streams groups always use the sticky assignor', /^group\.streams\.assignors$/],
  ['as in Kafka 4.4, no warm-up tasks are assigned', /^group\.streams\.num\.warmup\.replicas$/],
  ['a coordinator computes assignments on its own thread', /\.assignor\.offload\.enable$/],
  ['share groups always write their dead letters themselves', /^group\.share\.dlq\.manager\./],
  ['two-phase commit (KIP-939) is not supported', /^transaction\.two\./],
  ['the next heartbeat retries', /^group\.share\.initialize\./],
  [
    'a share coordinator writes as soon as its last write has ended',
    /^share\.coordinator\.(append|cached)\./,
  ],
  [
    'expired tokens are refused at once, and removed when the next one is created',
    /^delegation\.token\.expiry\.check\./,
  ],
  ['a client may exceed its quota for one window', /^quota\.window\.num$/],
  ['tiered storage is not supported', /^(remote\.log|follower\.fetch\.last)\./],
  [
    'Java classes cannot be loaded',
    /\.(policy\.class\.name|(callback|plugin)\.class)$|^metric\.reporters$/,
  ],
  ['metrics are reported differently', /^(kafka\.metrics|metrics|controller\.performance)\./],
  [
    'a broker has one thread, and no request queue',
    /threads|^num\.replica\.fetchers$|purgatory|^queued\.max\.|^group\.coordinator\.(append|cached)/,
  ],
  [
    'brokers do not communicate through sockets',
    /^controller\.socket\.|^replica\.socket\.receive\.|^(sasl\.mechanism|security)\.|^request\.timeout\.ms$|^socket\.(connection|listen|receive|send)/,
  ],
  [
    'the value is fixed',
    /^(alter\.log\.dirs\.)?replication\.quota\.window\.|^controller\.quorum\.(append\.linger|fetch\.(snapshot\.)?max\.bytes)|^log\.flush\.(scheduler|start)|^metadata\.max\.idle/,
  ],
  [
    'the behavior is fixed',
    /^(controlled\.shutdown\.enable|log\.dir\.failure\.timeout\.ms|server\.max\.startup\.time\.ms|unstable\..*)$/,
  ],
]

/** Why a broker setting has no effect; undefined if it has one. */
export function whyWithoutEffect(name: string): string | undefined {
  return REASONS.find(([, names]) => names.test(name))?.[0]
}
