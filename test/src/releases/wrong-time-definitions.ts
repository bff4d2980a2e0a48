// Windows of an hour whose stream time a release has taken from a wrong timestamp, and that today's code continues.
import type { Cluster } from 'actorlog'
import type { ProcessorDefinition } from 'actorlog/actors'

type Library = Pick<typeof import('actorlog/actors'), 'processor'>

const HOUR = 3_600_000
const DAY = Date.UTC(2024, 4, 1)
/** In hours, as are all values of the inputs. */
const FAR = 700_000

/** By the name of each processor: the records that the release has processed. */
export const PROCESSED: Readonly<Record<string, readonly number[]>> = {
  // The last record was dropped, and has opened no window.
  whole: [0, 1, 1.5, FAR, 2],
  first: [FAR, 0],
  // The second wrong time has closed the window of the first.
  twice: [0, FAR, 2 * FAR],
  // Its first three records are deleted afterwards.
  trimmed: [0, 1, 1.5, FAR, 2],
}

/** It reads the topic of its name, and sends each window that closes to `<name>-totals`. */
export function hoursOf({ processor }: Library, name: string): ProcessorDefinition {
  return processor(name, {
    input: name,
    timestamp: ({ value }) => DAY + Number(value) * HOUR,
    window: { size: '1h' },
    state: (): { hours: number[] } => ({ hours: [] }),
    process: ({ hours }, { value }) => hours.push(Number(value)),
    closed({ hours }) {
      this.send(`${name}-totals`, { value: hours.join(' ') })
    },
  })
}

/** Resolves when the processor has committed them. */
export async function feed(
  cluster: Cluster,
  name: string,
  hours: readonly number[],
): Promise<void> {
  const records = hours.map((hour) => ({ key: 'till', value: `${hour}` }))
  await cluster.producer().sendAll(name, records)
  await cluster.until.lag(name, 0)
}
