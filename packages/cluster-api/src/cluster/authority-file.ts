// The certificate of a cluster's authority as a file, for programs that take only a path.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** A temporary file that is written when its path is first needed. */
export class AuthorityFile {
  readonly #pem: string
  #folder: string | undefined

  constructor(pem: string) {
    this.#pem = pem
  }

  get path(): string {
    if (this.#folder === undefined) {
      this.#folder = mkdtempSync(join(tmpdir(), 'actorlog-ca-'))
      writeFileSync(join(this.#folder, 'ca.pem'), this.#pem)
    }
    return join(this.#folder, 'ca.pem')
  }

  remove(): void {
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true })
  }
}
