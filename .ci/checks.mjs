// Every check of the repository, with its tier and what it needs. Nothing else decides what runs.
//
//   test    npm test         needs only Node
//   ci      .ci/run          also runs `test`
//   all     .ci/run --all    also runs `test` and `ci`

/**
 * @typedef {'test' | 'ci' | 'all'} Tier
 *
 * @typedef {object} Suite A command whose last line is `N passed, N failed`.
 * @property {Tier} tier
 * @property {string} name
 * @property {readonly string[]} command
 * @property {readonly (keyof typeof NEEDS)[]} needs
 * @property {string} [folder] Its folder in test/compatibility.
 * @property {Tier} [testTier] It stands for the test files of that tier, which join the queue in groups.
 * @property {boolean} [isOneCheck] It prints no counts, and its exit code decides.
 * @property {boolean} [isAlone] It compiles or fills both cores, so nothing runs beside it.
 * @property {boolean} [changesCheckout] `npm pack` replaces a package.json for a moment, so it runs in a copy.
 * @property {string} [maySkip] Why it cannot run all its tests on any machine.
 * @property {number} [minutesMax] After how long it hangs, if not after 25.
 */

/** How to see that a machine has a need, and the Debian packages that bring it. */
export const NEEDS = {
  java: {
    what: 'JDK 25 and Maven',
    probe: 'hash keytool mvn && javac --release 25 -version',
    debian: 'maven',
  },
  go: { what: 'Go', probe: 'hash go' },
  rust: { what: 'Rust', probe: 'hash cargo' },
  python: {
    what: 'Python 3.15 with venv',
    probe: 'python3 -c "import ensurepip, sys; sys.exit(sys.version_info < (3, 15))"',
  },
  databases: {
    what: 'PostgreSQL and SQLite',
    probe: 'hash psql sqlite3 && ls /usr/lib/postgresql/*/bin/initdb',
    debian: 'postgresql sqlite3',
  },
  mysql: {
    what: 'MySQL or MariaDB',
    probe: 'hash mysqld || hash mariadbd || ls /usr/sbin/mariadbd',
    debian: 'mariadb-server-core',
  },
  micromamba: { what: 'micromamba', probe: 'hash micromamba' },
  kcat: { what: 'kcat', probe: 'hash kcat', debian: 'kcat' },
  cc: { what: 'a C compiler', probe: 'hash cc', debian: 'gcc libc6-dev' },
  curl: { what: 'curl', probe: 'hash curl', debian: 'curl' },
  pgrep: { what: 'pgrep', probe: 'hash pgrep', debian: 'procps' },
  lsof: { what: 'lsof', probe: 'hash lsof', debian: 'lsof' },
  openssl: { what: 'openssl', probe: 'hash openssl', debian: 'openssl' },
  strace: { what: 'a working strace', probe: 'strace -qq -o /dev/null true', debian: 'strace' },
  shells: { what: 'zsh and fish', probe: 'hash zsh fish', debian: 'zsh fish' },
  chromium: { what: 'Chromium', probe: 'hash chromium', debian: 'chromium fonts-dejavu-core' },
  namespaces: {
    what: 'user namespaces and ip',
    probe: 'hash ip && unshare -rnm --pid --fork --mount-proc true',
    debian: 'iproute2',
  },
  debian: { what: 'Debian for x64', probe: 'hash apt-get && [[ $(uname -m) == x86_64 ]]' },
  engine: {
    what: "root's namespaces, ip, and Debian's list of packages for a Docker engine",
    probe: 'hash ip ss && unshare -nmC --pid --fork --mount-proc true && apt-cache show docker.io',
    debian: 'iproute2',
  },
  qemu: {
    what: 'QEMU for arm64',
    probe: 'hash qemu-aarch64 && ls /usr/aarch64-linux-gnu/lib/lib{stdc++.so.6,atomic.so.1}',
    debian: 'qemu-user libstdc++6-arm64-cross libatomic1-arm64-cross',
  },
  history: {
    what: 'the git history',
    probe: '[[ $(git rev-parse --is-shallow-repository) == false ]]',
  },
}

/**
 * The tier of each test file. A file belongs to the longest beginning of its path that a row has; a file without a row is an
 * error. In a row of the tier `test`, a file named `NAME.slow.test.ts` is left to `.ci/run`. Files of different rows never
 * share a process. The files of a row that `needsBundle` test the bundle, and all others run from the source alone.
 *
 * @type {readonly { tier: Tier, paths: readonly string[], isAlone?: boolean, needsBundle?: boolean }[]}
 */
export const TESTS = [
  // The packages' own tests.
  {
    tier: 'test',
    paths: [
      'actors/',
      'packages/',
      'packages/cli/src/commands/',
      'packages/cli/src/control/',
      'packages/cli/src/first-chaos-run.',
      'packages/cli/src/help/',
      'packages/cli/src/http-api/',
      'packages/cli/src/input/',
      'packages/cli/src/life/life-cycle.',
      'packages/cli/src/output',
      'packages/cli/src/produce-consume.',
      'packages/cli/src/records',
      'packages/cli/src/start.',
      'packages/cli/src/start/',
      'packages/cli/src/windows.',
      'packages/cluster-api/src/stateful/durable-actors/durable.',
      'packages/cluster-api/src/stateful/entities/entities.',
      'packages/cluster-api/src/stateful/entities/entity-repeats.',
      'packages/cluster-api/src/stateful/processors/processor.',
      'packages/cluster-api/src/stateful/workflows/workflows.',
      'packages/self-checks/src/shapes/shapes.',
      'runtime/',
      'test/src/docs/',
      'test/src/messages/',
      'test/src/soak/',
      'test/src/style/',
    ],
  },
  // V8 counts calls exactly only in a process that has not optimized them yet.
  { tier: 'test', paths: ['packages/client/src/growth.'] },
  {
    tier: 'test',
    paths: ['packages/actorlog/src/thread-start.', 'packages/actorlog/src/library-import.'],
    needsBundle: true,
  },
  {
    tier: 'ci',
    paths: [
      'packages/cli/src/life/removed-package.',
      'test/src/docs/examples.',
      'test/src/docs/started-twice.',
    ],
    needsBundle: true,
  },
  // Whole clusters, live and simulated.
  {
    tier: 'ci',
    paths: [
      'packages/cli/src/',
      'packages/cluster-api/src/cluster/actors.',
      'packages/cluster-api/src/cluster/broker-changes.',
      'packages/cluster-api/src/cluster/reset.',
      'packages/cluster-api/src/facts/',
      'packages/cluster-api/src/faults/',
      'packages/cluster-api/src/history/',
      'packages/cluster-api/src/large-integers.',
      'packages/cluster-api/src/listeners/',
      'packages/cluster-api/src/stateful/',
      'packages/cli/src/http-api/metrics.',
      'packages/cli/src/http-api/reading.',
      'packages/cli/src/http-api/search.',
      'packages/container-stand-in/src/exec-testcontainers/',
      'packages/container-stand-in/src/kafka-scripts/',
      'packages/test-traces/src/spans/',
      'packages/simulator/src/application/',
      'packages/simulator/src/hosted/',
      'packages/simulator/src/library/library.',
      'packages/self-checks/src/mutants/',
      'packages/self-checks/src/shapes/',
      'packages/simulator/src/run/simulate.',
      'packages/with-system/src/',
      'packages/workflows/src/replay/added-calls.',
      'runtime/src/actors/imports/',
      'test/',
      'test/src/docs/commands.',
      'test/src/docs/pasted.',
      'test/src/style/generated.',
    ],
  },
  // It lists the loaded modules, among which those of other files would be.
  { tier: 'ci', paths: ['packages/cli/src/schemas/loading.'] },
  // They measure the heap, which the clusters of other files would have filled.
  { tier: 'ci', paths: ['test/src/stateful/'] },
  // Its rows tell a silent broker from a slow one by the clock.
  { tier: 'ci', paths: ['packages/actorlog/src/outages.'], isAlone: true },
  // The longest searches. With them, `.ci/run` takes more than 90 minutes on two slow cores.
  {
    tier: 'all',
    paths: [
      'packages/cli/src/project/layouts.',
      'packages/self-checks/src/shapes/harness-mutants.',
      'packages/self-checks/src/shapes/late-work.',
      'packages/self-checks/src/shapes/library-shapes.',
      'packages/self-checks/src/shapes/path-shapes.',
      'packages/self-checks/src/shapes/pipeline.',
      'packages/self-checks/src/shapes/slow-work.',
      'packages/self-checks/src/shapes/speeds.',
      'packages/self-checks/src/shapes/table-shapes.',
      'packages/self-checks/src/shapes/tables.',
      'packages/self-checks/src/chains/search.',
    ],
  },
]

/**
 * What `.ci/run` runs: those that are alone in this order, then the others side by side, the longest of times.json first.
 *
 * @type {readonly Suite[]}
 */
export const SUITES = [
  // With its slow files, so that they too run as a user who is not root.
  command('test', 'npm test', {
    command: ['bash', '.ci/test-without-root', '--verbose', '--slow'],
    isAlone: true,
  }),
  command('ci', 'npm test -- --tier ci', { testTier: 'ci', needs: ['shells'] }),
  command('all', 'npm test -- --tier all', { testTier: 'all' }),
  command('ci', 'npm run generate -- --check', { isOneCheck: true }),
  compatibility('all', 'node-versions', 'debian', { changesCheckout: true }),
  command('all', 'npm test -- --long --except mutants/', { isAlone: true, minutesMax: 180 }),
  command('all', 'npm test -- --long mutants/', { isAlone: true, minutesMax: 180 }),

  compatibility('ci', 'console', 'chromium'),
  compatibility('ci', 'package', 'kcat', { changesCheckout: true }),
  compatibility('ci', 'platforms', 'debian namespaces'),
  compatibility('ci', 'python-wheel', 'namespaces python', { changesCheckout: true }),
  compatibility('ci', 'readme', '', { changesCheckout: true }),
  compatibility('ci', 'gallery', 'go java python'),
  compatibility('ci', 'threads', 'kcat'),
  compatibility('ci', 'exec-facts', 'python'),
  compatibility('ci', 'test-spans', 'go java python'),
  compatibility('ci', 'apache-kafka', 'java'),
  compatibility('ci', 'differences', 'java'),
  compatibility('ci', 'streams-connect', 'curl java'),
  compatibility('ci', 'schema-registry', 'go java python'),
  compatibility('ci', 'secured-kafka', 'java openssl'),
  compatibility('ci', 'authorization', 'java'),
  compatibility('ci', 'consumer-groups', 'java'),
  compatibility('ci', 'entities'),
  compatibility('ci', 'sendfile', 'kcat strace'),
  compatibility('ci', 'live-faults', 'java python'),
  compatibility('ci', 'timing', 'go java'),
  compatibility('ci', 'mixed-load', 'java'),
  compatibility('ci', 'workflows'),
  compatibility('ci', 'plain-actors'),
  compatibility('ci', 'share-groups', 'go java python'),
  compatibility('ci', 'authentication', 'java openssl'),
  compatibility('ci', 'listeners', 'go java kcat namespaces openssl'),
  command('ci', 'npm run check', { isOneCheck: true }),
  compatibility('ci', 'testcontainers', 'java namespaces python'),
  compatibility('ci', 'jar', 'java namespaces pgrep python'),
  compatibility('ci', 'kafka-python', 'python'),
  compatibility('ci', 'docker', 'curl debian engine kcat micromamba'),
  compatibility('ci', 'kafka-scripts'),
  compatibility('ci', 'kafkajs'),
  compatibility('ci', 'kcat', 'kcat'),
  compatibility('ci', 'low-file-limit'),
  compatibility('ci', 'package-managers yarn-4 pnpm'),
  compatibility('ci', 'platformatic'),
  compatibility('ci', 'prometheus', 'debian java'),
  compatibility('ci', 'aiokafka', 'python'),
  compatibility('ci', 'completion', 'shells'),
  compatibility('ci', 'confluent-kafka', 'python'),
  compatibility('ci', 'franz-go', 'go'),
  compatibility('ci', 'opentelemetry'),

  compatibility('all', 'console full', 'chromium java', { minutesMax: 40 }),
  compatibility('all', 'directories', 'java namespaces'),
  compatibility('all', 'examples', 'curl go kcat namespaces pgrep'),
  compatibility('all', 'processors', 'java'),
  compatibility('all', 'share-groups dead-letters', 'java'),
  compatibility('all', 'large-requests'),
  compatibility('all', 'actors'),
  compatibility('all', 'gallery full 1', 'go java python', { minutesMax: 60 }),
  compatibility('all', 'gallery quick', 'go java python', { minutesMax: 90 }),
  compatibility('all', 'libraries', 'go java python', { minutesMax: 90 }),
  compatibility('all', 'verdicts', 'databases lsof', { minutesMax: 30 }),
  compatibility('all', 'mongodb', 'micromamba'),
  compatibility('all', 'databases', 'databases mysql go java python', { minutesMax: 90 }),
  ...['test', 'ci'].map((tier) =>
    compatibility('all', `platforms windows-tests --tier ${tier}`, 'debian history namespaces', {
      maySkip: 'Windows has no signals, and Wine lacks some of its calls',
      minutesMax: 150,
    }),
  ),
  compatibility('all', 'platforms macos', 'cc lsof namespaces', {
    maySkip: 'some tests are of /proc and of system calls that only Linux has',
    isAlone: true,
    minutesMax: 60,
  }),
  compatibility('all', 'platforms arm64', 'debian namespaces qemu'),
  // Its transactional ids expire after a minute, which a heap snapshot may take on a busy machine.
  compatibility('all', 'soak', '', { isAlone: true, minutesMax: 40 }),
  compatibility('all', 'entities full', 'java', { minutesMax: 60 }),
  compatibility('all', 'workflows full', 'java', { minutesMax: 40 }),
  compatibility('all', 'testcontainers full', 'go java namespaces python rust', { minutesMax: 40 }),
  compatibility('all', 'jar full', 'java micromamba namespaces pgrep python', { minutesMax: 60 }),
  compatibility('all', 'embedded-kafka', 'java python', { minutesMax: 90 }),
  compatibility('all', 'docker full', 'curl debian engine go java kcat micromamba python', {
    minutesMax: 60,
  }),
  compatibility('all', 'plain-actors 200'),
  compatibility('all', 'workflow-patterns', 'java'),
  compatibility('all', 'hosted-kafka full', 'java', { minutesMax: 60 }),
  compatibility('all', 'mixed-load 120', 'java'),
  command('all', 'npm run rounds -w test -- --rounds 5 --kill-process', { isOneCheck: true }),
  compatibility('all', 'examples pipeline', 'java pgrep python'),
  compatibility('all', 'examples bank-service order-service', 'pgrep', { minutesMax: 50 }),
  compatibility('all', 'package pnpm global git', 'history kcat', { changesCheckout: true }),
  compatibility('all', 'readme full', 'history', { isAlone: true, minutesMax: 40 }),
  compatibility('all', 'package-managers'),
  compatibility('all', 'debugger'),
  // It is thirteen suites, one after another.
  compatibility('all', 'timing clients', 'curl go java kcat namespaces openssl python', {
    minutesMax: 60,
  }),
  compatibility('all', 'differences kafka-3.9', 'java'),
  compatibility('all', 'release-gaps', 'java'),
  // The tier `ci` compares with 4.3.1, the release of the default version.
  ...[
    compatibility('all', 'release-gaps', 'java'),
    compatibility('all', 'differences', 'java'),
    compatibility('all', 'authorization', 'java'),
    compatibility('all', 'authentication', 'java openssl'),
    compatibility('all', 'apache-kafka', 'java'),
    compatibility('all', 'secured-kafka', 'java openssl'),
    compatibility('all', 'share-groups', 'go java python'),
    compatibility('all', 'streams-connect 3 classic', 'curl java'),
    compatibility('all', 'streams-connect 3 streams', 'curl java'),
    compatibility('all', 'directories', 'java namespaces'),
    compatibility('all', 'franz-go', 'go'),
  ].map((suite) => withRelease(suite, '4.4.0')),
  compatibility('all', 'exec-facts full', 'go java kcat python'),
  compatibility('all', 'test-spans full', 'debian go java python', { changesCheckout: true }),
  compatibility('all', 'live-faults full', 'java python'),
  compatibility('all', 'listeners full', 'go java kcat namespaces openssl'),
]

/** @returns {Suite} */
function command(/** @type {Tier} */ tier, /** @type {string} */ line, options = {}) {
  return { tier, name: line, command: line.split(' '), needs: [], ...options }
}

/** @returns {Suite} The suite with another release of Apache Kafka, and with its `--kafka-version`. */
function withRelease(/** @type {Suite} */ suite, /** @type {string} */ release) {
  const command = ['env', `KAFKA_RELEASE=${release}`, ...suite.command]
  return { ...suite, name: `${suite.name} with Kafka ${release}`, command }
}

/** @returns {Suite} A folder of test/compatibility, and the arguments of its `run`. */
function compatibility(
  /** @type {Tier} */ tier,
  /** @type {string} */ name,
  needs = '',
  options = {},
) {
  const [folder, ...words] = name.split(' ')
  const command = ['bash', `test/compatibility/${folder}/run`, ...words]
  return { tier, name, folder, command, needs: needs.split(' ').filter(Boolean), ...options }
}
