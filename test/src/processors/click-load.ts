// Sends clicks while a test kills things, computes the totals that they must give, and compares the processor's with
// them: every output once, and no other.
import { deepStrictEqual, ok } from 'node:assert/strict'
import { eventually } from '@actorlog/assert/eventually'
import type { ConnectedCluster, Producer } from 'actorlog'
import { repeatUntilStopped } from '../driver/driver.ts'
import { readToEnd } from '../driver/read-back.ts'
import { clickCounts, clicks, GRACE_MS, PARTITIONS, totals, WINDOW_MS } from './click-counts.ts'

const PAGES = 20
const CLICKS_PER_BURST = 20
const BURST_MS = 10
const WAIT_MS = 90_000

/** A continuous stream of clicks, some out of order and some late. */
export class ClickLoad {
  readonly #cluster: ConnectedCluster
  readonly #producer: Producer
  readonly #expected = new Map<string, number>()
  readonly #streamTimes = Array.from({ length: PARTITIONS }, () => 0)
  readonly #stop: () => Promise<void>
  #sent = 0

  static async start(cluster: ConnectedCluster, replicas: number): Promise<ClickLoad> {
    await cluster.admin.createTopics([clicks, totals].map((each) => ({ ...each, replicas })))
    return new ClickLoad(cluster)
  }

  private constructor(cluster: ConnectedCluster) {
    this.#cluster = cluster
    this.#producer = cluster.producer()
    this.#stop = repeatUntilStopped(BURST_MS, () =>
      Promise.all(Array.from({ length: CLICKS_PER_BURST }, () => this.#click())),
    )
  }

  /** Resolves when every partition has committed more than it had when this was called. */
  async progress(): Promise<string> {
    let before: bigint[] | undefined
    await this.#until('every partition commits', (committed) => {
      before ??= committed
      return committed.every((offset, partition) => offset > (before?.[partition] ?? 0n))
    })
    return `${this.#sent} clicks`
  }

  /** Ends the load, closes the last windows, and throws unless the totals are exact. */
  async verify(): Promise<{ clicks: number; outputs: number; late: number }> {
    await this.#stop()
    const value = { id: -1, at: 1e12 }
    const ends = this.#streamTimes.map((_, partition) =>
      this.#producer.send(clicks, { partition, key: 'end', value }),
    )
    await Promise.all(ends)
    const partitions = this.#streamTimes.map((_, partition) => ({ topic: clicks.name, partition }))
    const latest = await this.#cluster.admin.listOffsets(partitions, 'latest')
    await this.#until('the input is processed', (committed) =>
      latest.every(({ partition, offset }) => committed[partition] === offset),
    )
    const read = await readToEnd(this.#cluster, totals.name, totals.partitions ?? 0, WAIT_MS)
    const outputs = read.map(({ key, value }) => `${key} ${value}`)
    deepStrictEqual(
      outputs.sort(),
      [...this.#expected].map(([key, count]) => `${key} ${count}`).sort(),
    )
    const late = outputs.filter((each) => each.startsWith('late')).length
    ok(late > 0 && late < outputs.length, 'there are late clicks and totals')
    return { clicks: this.#sent, outputs: outputs.length, late }
  }

  /** Ends the load. Otherwise its error on a closed cluster would hide why a test has failed. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stop()
  }

  #click(): Promise<unknown> {
    const id = this.#sent++
    const page = (id * 7) % PAGES
    const partition = page % PARTITIONS
    const at = 5000 + id * 5 - (id % 53 === 52 ? 2000 : (id * 31) % 400)
    const streamTime = Math.max(this.#streamTimes[partition] ?? 0, at)
    this.#streamTimes[partition] = streamTime
    const start = at - (at % WINDOW_MS)
    const key = start + WINDOW_MS + GRACE_MS <= streamTime ? `late ${id}` : `page-${page}@${start}`
    this.#expected.set(key, (this.#expected.get(key) ?? 0) + 1)
    return this.#producer.send(clicks, { partition, key: `page-${page}`, value: { id, at } })
  }

  async #until(what: string, isTrue: (committed: bigint[]) => boolean): Promise<void> {
    let seen: unknown
    const look = async (): Promise<boolean> => {
      // The group is unknown before its first member, and unreachable while its coordinator is down.
      const groups = await this.#cluster.admin
        .describeGroups([clickCounts.name])
        .catch((error: Error) => {
          seen = error.message
        })
      const offsets = groups?.[0]?.offsets
      if (offsets === undefined) return false
      seen = offsets
      return isTrue(
        this.#streamTimes.map(
          (_, p) => offsets.find((each) => each.partition === p)?.committed ?? 0n,
        ),
      )
    }
    await eventually(look, { what, timeoutMs: WAIT_MS, seen: () => seen })
  }
}
