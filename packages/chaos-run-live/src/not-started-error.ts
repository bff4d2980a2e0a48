// The error for a user's command that could not be started.

/** The shell's exit code for a command that cannot be run. */
export const NOT_EXECUTABLE = 126
/** The same for one that is not found. */
export const NOT_FOUND = 127

/** `exitCode` is what a shell would exit with. */
export class NotStartedError extends Error {
  override readonly name = 'NotStartedError'
  readonly code = 'COMMAND_NOT_STARTED'
  readonly exitCode: number
  readonly why: readonly string[]

  /** `refusal`: why a program that exists is not run. */
  constructor(program: string, cause: unknown, refusal?: string) {
    super(`cannot run '${program}': ${refusal ?? 'not found'}`, { cause })
    this.exitCode = refusal === undefined ? NOT_FOUND : NOT_EXECUTABLE
    const hint =
      process.platform === 'win32'
        ? 'a line for a shell goes behind cmd /c: -- cmd /c "…"'
        : "a line for a shell goes behind sh -c: -- sh -c '…'"
    this.why = refusal === undefined && program.includes(' ') ? [hint] : []
  }
}
