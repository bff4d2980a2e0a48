// The two figures of one load on one side of a comparison: its speed, and its CPU time in the same round.
import type { Figure } from './bench.ts'
import type { Throughput } from './loaded-cluster.ts'

/** The figures `name` and `nameCpu`, each followed by `side`. */
export function throughputFigures(
  name: string,
  side: string,
  run: () => Promise<Throughput>,
  isLevel = true,
): Record<string, Figure> {
  let cpu = Number.NaN
  const round = async (): Promise<number> => {
    const { millionsPerSecond, cpuSecondsPerGb } = await run()
    cpu = cpuSecondsPerGb
    return millionsPerSecond
  }
  return {
    [`${name}${side}`]: { unit: 'M records/s', round, isLevel },
    [`${name}Cpu${side}`]: { unit: 'CPU-s/GB', round: () => cpu, isLevel },
  }
}
