// Successive topics with the same name are different topics: in a history, each has a unique name.

/** Not allowed in Kafka's topic names. */
const SEPARATOR = '~'

/** `orders~3`: the third topic of that name. */
export function lifeName(topic: string, number: number): string {
  return `${topic}${SEPARATOR}${number}`
}

/** The name in the cluster, which all topics with that name share. */
export function topicOf(name: string): string {
  const end = name.indexOf(SEPARATOR)
  return end < 0 ? name : name.slice(0, end)
}
