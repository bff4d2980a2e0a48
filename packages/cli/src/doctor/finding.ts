// What one check of `doctor` comes to.

/** A warning is something that works, but slowly or within a limit. */
export interface Finding {
  readonly check: string
  readonly status: 'ok' | 'warning' | 'failed'
  readonly detail: string
  readonly fix?: string
}

export function ok(check: string, detail: string): Finding {
  return { check, status: 'ok', detail }
}

export function warning(check: string, detail: string, fix: string): Finding {
  return { check, status: 'warning', detail, fix }
}

export function failed(check: string, cause: unknown, fix: string): Finding {
  const detail = cause instanceof Error ? cause.message : String(cause)
  return { check, status: 'failed', detail, fix }
}
