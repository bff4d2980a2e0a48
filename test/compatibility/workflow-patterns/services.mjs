// Stands in for the example's services.ts: it notes each call in a file that all processes share.
import { appendFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'

export const CALLS = new URL('calls.ndjson', import.meta.url)
appendFileSync(CALLS, '')

export const services = {
  async call(what, key) {
    appendFileSync(CALLS, `${JSON.stringify({ what, key })}\n`)
    // So that a kill finds steps that are running.
    await sleep(150)
  },
}
