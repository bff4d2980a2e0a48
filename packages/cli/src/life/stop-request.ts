// Brings a request to stop to a cluster in every way that is open. The file needs a state folder that can be written,
// and an owner that is not paused. The control port needs neither, but only brokers that serve have one.

import { identifyProcess, type ProcessMark } from '@actorlog/io-node'
import { askStop } from '../control/control-client.ts'
import { readRunFile } from '../control/run-file.ts'
import type { Io } from '../io.ts'
import { type Claim, requestStop } from './claim.ts'

/** Longer than any wait for the cluster, whose end withdraws the request. */
const ANSWER_MS = 3_600_000

/** Disposing it closes the connections that brokers have not answered. */
export class StopRequest implements Disposable {
  readonly #env: Io['env']
  readonly #now: boolean
  readonly #over = new AbortController()
  readonly #asked = new Set<number>()
  readonly #accepted = new Set<number>()

  constructor(env: Io['env'], now: boolean) {
    this.#env = env
    this.#now = now
  }

  /** To be called with each look at the claim, as its processes change. Each process is asked once. */
  send(claim: Claim): void {
    const file = readRunFile(this.#env, claim.name)
    const run = file?.pid === claim.brokers?.pid ? file : undefined
    const isWritten = this.#write(claim)
    if (run !== undefined && this.#isFirstFor(run.pid)) {
      askStop(run, this.#now, ANSWER_MS, this.#over.signal).then(
        () => this.#accepted.add(run.pid),
        // The owner's request may have been faster. If the brokers stay, the error of the time limit names them.
        () => {},
      )
    }
    // A second SIGTERM would cut a shutdown short, and on Windows the first one does.
    const maySignal = claim.life.state !== 'stopping' && process.platform !== 'win32'
    // With `now` the brokers may be killed, and an owner that knows of no request would start them again.
    const needsSignal =
      !isWritten && (run === undefined || this.#now) && !this.isAcceptedBy(claim.brokers)
    if (needsSignal && maySignal && this.#isFirstFor(claim.owner.pid))
      signal(claim.owner, 'SIGTERM')
  }

  /** Whether these brokers have said themselves that they stop. */
  isAcceptedBy(brokers: ProcessMark | undefined): boolean {
    return brokers !== undefined && this.#accepted.has(brokers.pid)
  }

  [Symbol.dispose](): void {
    this.#over.abort()
  }

  #write(claim: Claim): boolean {
    try {
      requestStop(this.#env, claim, this.#now)
      return true
    } catch {
      // The folder is read-only for this process, or its disk is full.
      return false
    }
  }

  #isFirstFor(pid: number): boolean {
    const isFirst = !this.#asked.has(pid)
    this.#asked.add(pid)
    return isFirst
  }
}

/** Signals the process only if the pid is surely still its own. */
export function signal(mark: ProcessMark, name: 'SIGTERM' | 'SIGKILL' | 'SIGCONT'): boolean {
  try {
    return identifyProcess(mark) === 'same' && process.kill(mark.pid, name)
  } catch {
    // It has just ended, or belongs to another user. If it stays, the error of the time limit names it.
    return false
  }
}
