// What users type. `before` and `after` always go to the engine itself, and `script` goes there or to the proxy.
// The engine has $KAFKA, and can pull $REMOTE. `replaced` lists the containers that must end with actorlog's image.
// `says` is what `exec` must print. No broker starts: the containers only sleep.
const KAFKA = { image: '$KAFKA', command: 'sleep 1d', stop_signal: 'SIGKILL', network_mode: 'none' }
const VOTER = { ...KAFKA, environment: { KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:9093,2@b:9093' } }
const OF_ZOOKEEPER = { ...KAFKA, environment: { KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181' } }

const RUN = 'docker run -d --network none --stop-signal KILL'
const UP = 'compose up -d; compose ps -q'
const CREATE = 'compose create; compose ps -aq'
const WRITE = `compose exec -T kafka sh -c 'cd /var/lib/kafka/data; echo paid >orders; touch meta.properties'`
const READ = 'compose exec -T kafka cat /var/lib/kafka/data/orders'
const OLD_DATA = { before: `${UP}; ${WRITE}`, after: `${UP}; ${READ}` }
const NAMES = `docker ps -a --format '{{.Names}} {{.Image}}'`
const BUILDER = '$BUILDX inspect | grep -e ^Name -e ^Endpoint'
const WITH_SOCKET = '--network none -v /run/docker.sock:/docker.sock node:26-slim'
const CONNECT = `node -e 'const s = net.connect("/docker.sock", () => { console.log("connected"); s.destroy() })'`
const EVENTS = `docker events --since $begin --until $(date +%s.%N) -f event=create -f event=destroy --format '{{.Action}} {{.From}} {{.Actor.Attributes}}'`

export const SCRIPTS = {
  'lists, filters and inspections': {
    script: `${RUN} --name kafka -l team=shop $KAFKA sleep 1d; docker create --name app node:26-slim
      docker create --name voter -e KAFKA_PROCESS_ROLES=controller $KAFKA
      id=$(docker image inspect -f '{{.Id}}' $KAFKA); echo $id
      ${NAMES}; docker ps -a --format '{{.Labels}}' | tr , '\\n' | grep -v -e ^stand-in -e '^$' | sort
      for image in $KAFKA docker.io/$KAFKA $id node:26-slim apache/kafka:0; do echo $image; ${NAMES} -f ancestor=$image; done
      ${NAMES} -f ancestor=$KAFKA -f ancestor=node:26-slim -n 2; ${NAMES} -f ancestor=$KAFKA -f status=running
      docker inspect -f '{{.Image}} {{.Config.Image}} {{.Config.Labels}}' kafka voter app
      docker image inspect -f '{{.RepoTags}} {{.Config.Cmd}}' $KAFKA; docker images -q $KAFKA`,
    replaced: ['kafka'],
  },
  events: {
    script: `begin=$(date +%s.%N); docker create --name kafka $KAFKA; docker create --name app node:26-slim
      docker create --name other $REMOTE 2>/dev/null; for name in kafka app other; do docker rm -v $name; done; docker rmi $REMOTE >/dev/null
      ${EVENTS}; ${EVENTS} -f image=$KAFKA; ${EVENTS} -f image=\${KAFKA%:*}; ${EVENTS} -f image=node`,
  },
  'a pull, a filter and a removal of an image that the engine lacks': {
    script: `docker pull -q $REMOTE; docker create --name kafka $REMOTE; ${NAMES} -f ancestor=$REMOTE
      docker rmi $REMOTE 2>/dev/null; echo $?; docker rm -v kafka
      docker rmi $REMOTE | head -1; docker rmi $REMOTE; echo $?`,
  },
  'the removal of an image that is in use': {
    before: 'docker pull -q $REMOTE',
    script: 'docker create --name kafka $REMOTE; docker rmi $REMOTE; echo $?',
    replaced: ['kafka'],
  },
  'a build from a Kafka image, and a tag': {
    script: `printf 'FROM %s\\nLABEL a=b' $KAFKA | docker build -q -t mine - >/dev/null; docker tag $KAFKA mine:2
      docker image inspect -f '{{.Config.Cmd}} {{.Config.Volumes}}' mine mine:2`,
  },
  'a context that the script makes': {
    script: 'docker context create made --from default',
    after: 'docker --context made ps -q; echo $?; docker context rm made',
  },
  'a builder that the script makes': {
    script: '$BUILDX create --name made --use',
    after: `${BUILDER}; $BUILDX rm made`,
  },
  'a builder that was selected before': {
    before: '$BUILDX create --name old --use',
    script: BUILDER,
    after: `${BUILDER}; $BUILDX rm old; ls $DOCKER_CONFIG/buildx/defaults`,
  },
  'a default builder that the script chooses': {
    before: '$BUILDX create --name usual',
    script: '$BUILDX use --default usual',
    after: `grep -r '' $DOCKER_CONFIG/buildx/defaults; $BUILDX use default; $BUILDX rm usual`,
  },
  'up with an old node of several': {
    services: { kafka: VOTER },
    ...OLD_DATA,
    script: `${UP}; ${UP}; compose images -q`,
    says: /one node of several/,
  },
  'up with an old single node': {
    services: { kafka: KAFKA },
    ...OLD_DATA,
    script: UP,
    says: /--docker-keep kafka/,
  },
  'a forced up with an old single node': {
    services: { kafka: KAFKA },
    before: OLD_DATA.before,
    script: `compose up -d --force-recreate; ${READ}`,
    after: READ,
    says: /runs as it is, because it inherits a volume of shop-kafka-1/,
  },
  'a forced up with new volumes': {
    services: { kafka: KAFKA },
    before: OLD_DATA.before,
    script: 'compose up -d --force-recreate --renew-anon-volumes',
    replaced: ['shop-kafka-1'],
    says: /--docker-keep kafka/,
  },
  'a second up, with a kept and a replaced service of one image': {
    services: { kafka: KAFKA, voter: VOTER },
    script: `${UP}; ${UP}; compose ps --format '{{.Name}} {{.Image}}'; compose images -q`,
    replaced: ['shop-kafka-1'],
  },
  'the same with an image that must be pulled': {
    services: { kafka: { ...KAFKA, image: '$REMOTE' }, voter: { ...VOTER, image: '$REMOTE' } },
    script: `${CREATE}; ${CREATE}; compose pull; ${CREATE}`,
    after: 'compose create voter; compose ps -aq voter',
    replaced: ['shop-kafka-1'],
  },
  'up with a kept container whose tag is gone': {
    services: { kafka: { ...VOTER, image: '$REMOTE' } },
    before: `${CREATE}; docker tag $REMOTE mine; docker rmi $REMOTE`,
    script: CREATE,
  },
  'brokers of one ZooKeeper': { services: { a: OF_ZOOKEEPER, b: OF_ZOOKEEPER }, script: UP },
  'the only broker of a ZooKeeper': {
    services: { kafka: OF_ZOOKEEPER },
    script: `${UP}; compose up -d --force-recreate`,
    replaced: ['shop-kafka-1'],
  },
  'down with its volumes and images': {
    services: { kafka: { ...KAFKA, image: '$REMOTE', volumes: ['/logs'] } },
    script: 'compose create; compose down -v --rmi all; echo $?; docker volume ls -q',
  },
  'Compose in a container': {
    services: { kafka: KAFKA },
    script: `docker run --rm --network none -v /run/docker.sock:/var/run/docker.sock:z -e KAFKA -v $PWD:/shop -w /shop \\
      -v $(realpath $(which docker-compose)):/compose node:26-slim /compose --progress quiet up -d; ${NAMES}`,
    replaced: ['shop-kafka-1'],
  },
  'a container with the socket that changes its user, and one for later': {
    script: `docker run --rm ${WITH_SOCKET} setpriv --reuid 1000 --regid $(stat -c %g /run/docker.sock) --clear-groups ${CONNECT}
      docker create --rm --name later ${WITH_SOCKET} ${CONNECT}`,
    after: 'docker start -a later',
    says: /withLocalCompose\(true\)/,
  },
  'a container with the socket that stays': {
    script: `${RUN} --name agent -v /run/docker.sock:/docker.sock node:26-slim sleep 1d`,
    after: 'docker restart agent; docker exec agent test -S /docker.sock; echo $?',
    says: /withLocalCompose\(true\)/,
  },
}
