// Single-letter commands at the terminal of `start`, each confirmed with Enter.

import { createInterface } from 'node:readline'
import type { ChaosVerb } from '@actorlog/http-api/verbs'
import type { BrokerStatus, ClusterStatus } from '../control/cluster-status.ts'
import { countsText } from '../control/cluster-status.ts'
import { type Io, type Signs, type Styles, signsFor, stylesFor } from '../io.ts'

/** The actions of the keys. */
export interface KeyActions {
  status(): Promise<ClusterStatus>
  perform(verb: ChaosVerb, brokers: readonly number[]): Promise<void>
  quit(): void
}

const help = `
  h  show this help       k  kill a broker
  s  show the status      r  restart killed brokers, heal other faults
  q  stop the cluster

`

/** Only for people: at a terminal, and not in CI. */
export function hasKeys(io: Io): boolean {
  return io.stdin.isTTY === true && io.stdout.isTTY === true && (io.env['CI'] ?? '') === ''
}

/** Reads commands until the returned function is called. */
export function readKeys(io: Io, actions: KeyActions): () => void {
  const keys = new Keys(io, actions)
  const lines = createInterface({ input: io.stdin })
  lines.on('line', (line) => {
    keys.line(line.trim().toLowerCase()).catch((error: unknown) => {
      io.stdout.write(`  ${error instanceof Error ? error.message : String(error)}\n`)
    })
  })
  return () => lines.close()
}

/** Interprets each line; after a question, the next line is its answer. */
export class Keys {
  readonly #io: Io
  readonly #actions: KeyActions
  readonly #styles: Styles
  readonly #signs: Signs
  #answer: ((line: string) => Promise<void>) | undefined

  constructor(io: Io, actions: KeyActions) {
    this.#io = io
    this.#actions = actions
    this.#styles = stylesFor(io.stdout, io.env)
    this.#signs = signsFor(io.env)
  }

  async line(line: string): Promise<void> {
    const answer = this.#answer
    this.#answer = undefined
    if (answer !== undefined) await answer(line)
    else if (line === 'h') this.#io.stdout.write(help)
    else if (line === 'q') this.#actions.quit()
    else if (line === 's') this.#io.stdout.write(this.#told(await this.#actions.status()))
    else if (line === 'k') await this.#askWhom()
    else if (line === 'r') await this.#bringBack()
    else if (line !== '') this.#io.stdout.write(`  ${this.#styles.dim('h + enter for help')}\n`)
  }

  async #askWhom(): Promise<void> {
    const { brokers } = await this.#actions.status()
    const alive = brokers.filter((broker) => broker.state === 'running')
    const [most] = [...alive].sort((a, b) => (b.leads ?? 0) - (a.leads ?? 0))
    if (most === undefined) {
      this.#io.stdout.write('  no broker is running; r + enter restarts them\n')
      return
    }
    const ids = alive.map((broker) => this.#styles.bold(String(broker.id))).join('  ')
    const hint = `(enter = the one leading most) ${this.#signs.prompt} `
    this.#io.stdout.write(`  kill which broker?  ${ids}  ${this.#styles.dim(hint)}`)
    this.#answer = (line) => this.#kill(alive, line === '' ? String(most.id) : line)
  }

  async #kill(alive: readonly BrokerStatus[], line: string): Promise<void> {
    const broker = alive.find((each) => String(each.id) === line)
    if (broker === undefined) {
      this.#io.stdout.write(`  no running broker '${line}'\n`)
      return
    }
    await this.#actions.perform('kill', [broker.id])
    const hint = `r + enter restarts broker ${broker.id}`
    this.#io.stdout.write(`\n  ${this.#styles.dim(hint)}\n\n`)
  }

  async #bringBack(): Promise<void> {
    await this.#actions.perform('heal', [])
    const { brokers } = await this.#actions.status()
    for (const broker of brokers) {
      if (broker.state === 'killed') await this.#actions.perform('restart', [broker.id])
    }
  }

  #told(status: ClusterStatus): string {
    const lines = status.brokers.map(
      ({ id, host, port, state, leads }) =>
        `  ${this.#styles.bold(String(id))}  ${host}:${port}  ${state}  leads ${leads ?? '-'}\n`,
    )
    return `\n${lines.join('')}  ${countsText(status)}\n\n`
  }
}
