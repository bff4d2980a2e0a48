// What the parts of one run share.

import { setTimeout as delay } from 'node:timers/promises'
import type { ApplicationHistory } from '@actorlog/chaos-run'
import type { Environment } from './process-system.ts'
import type { RunCluster } from './run-cluster.ts'
import type { RunSchemas } from './run-schemas.ts'

/** The cluster, the history and the clock of a run. */
export interface RunContext {
  readonly cluster: RunCluster
  readonly history: ApplicationHistory
  readonly schemas: RunSchemas
  /** The environment of the user's commands. */
  readonly env: Environment
  /** Aborts when the run is interrupted or over. */
  readonly signal: AbortSignal
  /** Ms since the start of the run. */
  now(): number
  warn(message: string): void
}

/** Waits; resolves to false if the signal aborts first. */
export function slept(ms: number, signal: AbortSignal): Promise<boolean> {
  return delay(Math.max(0, ms), true, { signal }).catch(() => false)
}

/** The message of anything thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
