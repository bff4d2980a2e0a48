// Kafka's settings as its container images spell them: KAFKA_NUM_PARTITIONS, or Bitnami's KAFKA_CFG_NUM_PARTITIONS.

const SEPARATORS: Readonly<Record<string, string>> = { _: '.', __: '_', ___: '-' }

/** The setting that such a variable names; undefined for a name of any other form. */
export function settingOfVariable(variable: string): string | undefined {
  const [, rest] = /^KAFKA_(?:CFG_)?([A-Z0-9_]+)$/.exec(variable) ?? []
  return rest?.toLowerCase().replace(/_{1,3}/g, (run) => SEPARATORS[run] ?? run)
}
