// How the pages name faults, and which of a link's faults the map shows.

/** An active fault, as `/v1/faults` lists it. */
export interface Fault {
  readonly id: string
  readonly kind: string
  readonly target: string
  readonly params: Readonly<Record<string, unknown>>
}

/** Any other kind loses or changes some data, which is between a cut and a delay. */
const SEVERITIES: Readonly<Record<string, number>> = {
  cut: 3,
  partition: 3,
  'one-way': 2,
  delay: 0,
  jitter: 0,
}

/** As `chaos list` prints them: `ms=200`. */
export function paramsText(params: object): string {
  return Object.entries(params)
    .map(([name, value]) => `${name}=${value}`)
    .join(' ')
}

/** Whether nothing passes, in one direction at least. */
export function isCut(fault: Fault): boolean {
  return severityOf(fault) >= 2
}

/** The faults between these two brokers, the worst first. */
export function faultsOnLink(faults: readonly Fault[], ids: readonly number[]): Fault[] {
  const isOnLink = ({ target }: Fault): boolean =>
    [...target.matchAll(/broker-(\d+) <?> broker-(\d+)/g)].some(
      ([, a, b]) => ids.includes(Number(a)) && ids.includes(Number(b)),
    )
  const msOf = ({ params }: Fault): number => Number(params['ms'] ?? 0)
  return faults.filter(isOnLink).sort((a, b) => severityOf(b) - severityOf(a) || msOf(b) - msOf(a))
}

function severityOf({ kind }: Fault): number {
  return SEVERITIES[kind] ?? 1
}
