// The part of the battery that `--battery quick` and `--shard` choose, and its name in a verdict.

/** One of several runs that divide the steps among them. */
export interface Shard {
  /** Counted from 1. */
  readonly index: number
  readonly count: number
}

/** The steps that a run covers, if those are not all. */
export interface BatteryPart {
  readonly battery: 'quick' | 'whole'
  readonly shard?: Shard
  /** Also those that do not apply to the application. */
  readonly steps: readonly string[]
}

/** `shard 2/4 of the quick steps`. */
export function partText({ battery, shard }: BatteryPart): string {
  if (shard === undefined) return 'quick steps'
  return `shard ${shard.index}/${shard.count}${battery === 'quick' ? ' of the quick steps' : ''}`
}

/** The name of a run, after its part: `shard 2/4 of standard battery`. */
export function nameWithPart({
  name,
  part,
}: {
  readonly name: string
  readonly part?: BatteryPart
}): string {
  return part ? `${partText(part)} of ${name}` : name
}
