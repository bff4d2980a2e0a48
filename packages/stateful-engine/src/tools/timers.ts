// The timer of an entity or of a processor's key, as tools show it.

/** A timer; one that repeats has an interval, or a cron expression with a time zone. */
export interface TimerDescription {
  readonly name: string
  readonly message: string
  readonly args: readonly unknown[]
  readonly dueAt: number
  readonly intervalMs: number | undefined
  readonly cron: string | undefined
  readonly timeZone: string | undefined
  readonly skipMissed: boolean
}
