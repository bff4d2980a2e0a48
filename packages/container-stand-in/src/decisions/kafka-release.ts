// Which release of Apache Kafka an image's tag stands for, as MAJOR.MINOR. Undefined stands for the newest release.

/** The last minor version of the major versions that have ended, for a tag such as `3`. */
const LAST_MINOR = [11, 1, 8, 9]

export function releaseOfApacheTag(tag: string): string | undefined {
  const [major, minor] = numbersOf(tag)
  return releaseOf(major, minor)
}

/** Confluent's 5 and 6 both have Kafka 2. */
export function releaseOfConfluentTag(tag: string): string | undefined {
  const [major, minor] = numbersOf(tag)
  if (major === 6) return releaseOf(2, 6 + (minor ?? 2))
  return releaseOf(Math.max(0, major - (major < 6 ? 3 : 4)), minor)
}

/** For a tag such as `0.113.0-kafka-4.1.0`. */
export function releaseOfStrimziTag(tag: string): string | undefined {
  return /(?:^|-)kafka-(\d+\.\d+)/.exec(tag)?.[1]
}

function numbersOf(tag: string): [major: number, minor: number | undefined] {
  const [, major, minor] = /^(\d+)(?:\.(\d+)|$|[.-])/.exec(tag) ?? []
  return [Number(major), minor === undefined ? undefined : Number(minor)]
}

function releaseOf(major: number, minor = LAST_MINOR[major]): string | undefined {
  return minor === undefined ? undefined : `${major}.${minor}`
}
