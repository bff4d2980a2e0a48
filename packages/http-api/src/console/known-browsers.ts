// Lets a browser that has opened the console's link get the token of a later start, so that a bookmark keeps working.
//
// A lasting token or a cookie would not do: while the cluster is stopped, any local process can take its port, and
// the browser would hand that process the secret. So the browser keeps a private key that no script can export, and
// signs a challenge that is new at each start. A key counts only at the port where it was registered. Otherwise a
// process on that port could have the browser sign the challenge of a cluster that has moved to the next port.

import { randomBytes, verify } from 'node:crypto'
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import type { SignedChallenge } from '@actorlog/console'

/** The oldest key makes room. */
export const BROWSERS_MAX = 20

interface KnownBrowser {
  readonly port: number
  /** P-256, as SPKI in base64. */
  readonly publicKey: string
  readonly access: string
}

/** Where the keys of a cluster's browsers are kept. */
export interface BrowserStore {
  readonly path: string
  /** A digest of the start's project and users. A start with another one forgets the browser. */
  readonly access: string
}

/** The public keys of one cluster's browsers. The file is read each time, so its removal counts at once. */
export class KnownBrowsers {
  readonly challenge: string = randomBytes(32).toString('base64url')
  readonly #path: string
  readonly #access: string

  constructor({ path, access }: BrowserStore) {
    this.#path = path
    this.#access = access
  }

  /** Forgets all browsers if a start with another project or other users has admitted them. */
  forgetOthers(): void {
    if (this.#list().some((it) => it.access !== this.#access)) rmSync(this.#path, { force: true })
  }

  add(port: number, publicKey: string, replaces: string | undefined): void {
    const others = this.#list().filter((it) => ![publicKey, replaces].includes(it.publicKey))
    const draft = `${this.#path}.${process.pid}`
    const all = [...others, { port, publicKey, access: this.#access }].slice(-BROWSERS_MAX)
    writeFileSync(draft, JSON.stringify(all), { mode: 0o600 })
    renameSync(draft, this.#path)
  }

  /** Whether a key of this port has signed the challenge. */
  accepts(port: number, proofs: readonly SignedChallenge[]): boolean {
    const known = this.#list().filter((it) => it.port === port)
    return proofs.some(
      (proof) => known.some((it) => it.publicKey === proof.publicKey) && this.#isValid(proof),
    )
  }

  #isValid({ publicKey, signature }: SignedChallenge): boolean {
    const key = Buffer.from(publicKey, 'base64')
    try {
      return verify(
        'sha256',
        Buffer.from(this.challenge),
        { key, format: 'der', type: 'spki', dsaEncoding: 'ieee-p1363' },
        Buffer.from(signature, 'base64'),
      )
    } catch {
      // What was registered is not a key.
      return false
    }
  }

  #list(): KnownBrowser[] {
    try {
      const all: KnownBrowser[] = JSON.parse(readFileSync(this.#path, 'utf8'))
      return all.filter((it) => typeof it.publicKey === 'string')
    } catch {
      // The file is missing or damaged, so each browser needs the link again.
      return []
    }
  }
}
