// What `exec --testcontainers` and `exec --docker` say about containers.
import { plural, printable } from '@actorlog/user-io/text'
import type { ContainersResult } from './container-outcomes.ts'

export const NO_CONTAINER_WARNING =
  'no container was started: the tests were skipped or cached, or DOCKER_HOST did not reach them'

export const NONE_REPLACED_WARNING =
  'no Kafka container was replaced: the command created none through DOCKER_HOST, or its image needs --testcontainers-image'

/** An application may prefer the variable to the address that its test has set. */
export const BOTH_USED_WARNING =
  'some clients connected to the cluster of KAFKA_BROKERS and KAFKA_BOOTSTRAP_SERVERS, which is none of the containers; --no-cluster leaves out that cluster and its variables'

export const ONLY_CLUSTER_LINE =
  'the tests used the cluster of KAFKA_BROKERS, and no container; with --no-cluster, a framework such as Quarkus starts its own'

/** The flags of which a user may expect that they configure the containers. */
const CLUSTER_FLAGS = ['brokers', 'topic', 'set', 'properties', 'tls', 'sasl', 'acl', 'dir']

export function clusterFlagWarnings(flags: Readonly<Record<string, unknown>>): string[] {
  return CLUSTER_FLAGS.filter((name) => String(flags[name] ?? '') !== '').map(
    (name) => `--${name} applies to the cluster of KAFKA_BROKERS, and not to containers`,
  )
}

export function imagesLine({ images }: ContainersResult): string {
  const each = [...images].map(([image, count]) => `${image} (${plural(count, 'container')})`)
  return printable(`stood in for ${each.join(', ')}`)
}

/** For the JSON line `stopped`. */
export function containerFields({ images, failures }: ContainersResult): object {
  return {
    images: [...images].map(([image, containers]) => ({ image, containers })),
    containerFailures: failures,
  }
}
