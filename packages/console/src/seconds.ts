// Times count from the start of the run. A second in the lines of `exec` can be typed into the filter of its trace.

export function secondsAfter(startedAt: number, timestamp: number): string {
  return (Math.max(0, timestamp - startedAt) / 1_000).toFixed(2)
}
