// Durations as warnings show them.

/** `1.5 s`, or `30 s`. */
export function seconds(ms: number): string {
  return `${Number((ms / 1000).toFixed(1))} s`
}
