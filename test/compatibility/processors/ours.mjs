// The kill rounds on our own cluster, with each broker on its own thread.
import { report } from '../../dist/driver/driver.js'
import { countAcrossKills } from '../../dist/processors/kill-rounds.js'

const kills = Number(process.argv[2])
const figures = await countAcrossKills({ kills, threads: true })
report(`exact totals across ${kills} kills of workers and brokers: ${JSON.stringify(figures)}`)
