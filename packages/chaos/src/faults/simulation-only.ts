// The kinds of faults that a live cluster cannot have, and why. All others work in both worlds, except those of the
// schema registry.
import { isServiceFault } from './application/index.ts'
import type { AnyFaultKind } from './fault.ts'

const DAMAGE =
  'it damages stored data, and only a simulated disk keeps the correct bytes to compare with'
const PAGE_CACHE =
  'it needs a page cache that differs from the disk, which only a simulated disk has'
const ORDER = 'the operating system decides the order in which live threads run'
const APPLICATION = "it acts on the application's process, which a cluster does not control"
const MEMBERSHIP =
  "it changes the cluster's membership, which a live cluster keeps through adding and removing brokers"

const reasons: Readonly<Record<string, string>> = {
  wipe: DAMAGE,
  'stale-disk': DAMAGE,
  'bit-rot': DAMAGE,
  'stray-write': DAMAGE,
  'stray-read': DAMAGE,
  'short-file': DAMAGE,
  'missing-file': DAMAGE,
  'damaged-index': DAMAGE,
  'copied-chunk': DAMAGE,
  'lost-name': PAGE_CACHE,
  'lost-write': PAGE_CACHE,
  'stale-read': PAGE_CACHE,
  'forgetful-sync': PAGE_CACHE,
  'failed-sync': PAGE_CACHE,
  'late-timers': 'the timers of a live broker belong to Node.js; blocked-loop delays them all',
  'client-clock': APPLICATION,
  shuffle: ORDER,
  priorities: ORDER,
  'crash-client': APPLICATION,
  'pause-client': APPLICATION,
  'rebalance-storm': APPLICATION,
  'late-retry': 'it cuts off one client, and a live cluster cannot tell which connections are its',
  'skipped-markers': 'it is a bug of Apache Kafka, which only simulated coordinators imitate',
  'change-voters': MEMBERSHIP,
  'forget-broker': MEMBERSHIP,
  'move-replicas': "it moves replicas between the simulator's two disks of a broker",
}

/** Why the kind cannot be injected into a live cluster; undefined if it can. */
export function whySimulationOnly({ name, family }: AnyFaultKind): string | undefined {
  return family === 'application' ? APPLICATION : reasons[name]
}

/** A simulation has no schema registry, and no services. */
export function isLiveOnly(kind: AnyFaultKind): boolean {
  return kind.family === 'registry' || isServiceFault(kind)
}
