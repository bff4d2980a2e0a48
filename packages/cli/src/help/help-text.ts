// What `--help` and the manual's page of commands say about a command, besides its options.

/** The examples and notes of one command. */
export interface HelpText {
  /** Lines for bash and zsh. A remark after two spaces and `#` says what the line does, and is shown apart from it. */
  readonly examples: readonly string[]
  /** Paragraphs, in whole sentences. */
  readonly notes?: readonly string[]
}

/** Commands that belong together, by their words, such as `topic create`. */
export interface HelpSection {
  readonly title: string
  readonly commands: Readonly<Record<string, HelpText>>
}
