// All tasks of a thread ask the brokers the same questions, so they share the answers.
import type { Client } from '@actorlog/client'

interface Entry<Answer> {
  /** When it was asked for, by the monotonic clock. */
  readonly at: number
  readonly answer: Promise<Answer>
}

/** By client and name. */
export class SharedAnswers<Answer> {
  readonly #ask: (client: Client, name: string) => Promise<Answer>
  readonly #known = new WeakMap<
    Client,
    Map<string, { asked?: Entry<Answer>; answered?: Entry<Answer> }>
  >()

  constructor(ask: (client: Client, name: string) => Promise<Answer>) {
    this.#ask = ask
  }

  /** An answer that has come is used before a newer one that is on its way. */
  get(client: Client, name: string, ageMsMax: number): Promise<Answer> {
    const names = this.#known.get(client) ?? new Map<string, never>()
    const known = names.get(name) ?? {}
    this.#known.set(client, names.set(name, known))
    const at = client.doors.clock.now()
    const fresh = [known.answered, known.asked].find((it) => it && at - it.at < ageMsMax)
    if (fresh !== undefined) return fresh.answer
    const answer: Promise<Answer> = this.#ask(client, name).then((found) => {
      if (at >= (known.answered?.at ?? at)) known.answered = { at, answer }
      return found
    })
    known.asked = { at, answer }
    return answer
  }
}
