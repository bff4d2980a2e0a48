// What `exec --testcontainers` says about containers.
import { plural } from '../../library/text/plural.ts'
import { printable } from '../../library/text/printable.ts'
import type { ContainersResult } from '../testcontainers/container-outcomes.ts'

export const NO_CONTAINER_WARNING =
  'no container was started: the tests were skipped or cached, or DOCKER_HOST did not reach them'

/** An application may prefer the variable to the address that its test has set. */
export const BOTH_USED_WARNING =
  'some clients connected to the cluster of KAFKA_BROKERS and KAFKA_BOOTSTRAP_SERVERS, which is none of the containers'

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
