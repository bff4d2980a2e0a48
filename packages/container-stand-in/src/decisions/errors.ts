// The two kinds of failure: those that Docker has too, and what only actorlog refuses.

export const EXEC_DOCKER = 'exec --docker (with the jar: actorlog.docker=true)'
export const KEEP_DOCKER: string = `run the tests that need it with Docker, under ${EXEC_DOCKER}`

/** A failure with the status that the Engine API has for it. */
export class EngineError extends Error {
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

/** Something that Docker would do. Its status is 400, because libraries retry a 500, and answer a 404 with a pull. */
export class Refusal extends EngineError {
  readonly subject: string

  constructor(subject: string, cure: string = KEEP_DOCKER) {
    super(400, `actorlog does not support ${subject.slice(0, 300)}: ${cure}`)
    this.subject = subject.slice(0, 300)
  }
}

/** A refusal that even a start script cannot pass over. */
export class LimitError extends Refusal {
  constructor(limit: number, unit: string, cure?: string) {
    super(`more than ${limit} ${unit}`, cure)
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
