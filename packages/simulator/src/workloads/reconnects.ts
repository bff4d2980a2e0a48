// One group of each kind, whose members close, replace and double their connections, pause and exit. They read
// nothing, and are not in the history: C72 and V10 judge what the coordinators make of them.
import type { JsonFields } from '@actorlog/chaos/plan'
import { GROUP_TYPES } from '../clients/idle-protocols.ts'
import { Lives } from '../clients/lives.ts'
import { ReconnectingMember } from '../clients/reconnecting-member.ts'
import type { WorkloadKind } from './workload.ts'

/** The parameters of the workload. */
export interface ReconnectsParams extends JsonFields {
  /** Of each group. The second one is static in classic and consumer groups, which alone admit such members. */
  readonly members: number
  /** The share of heartbeats after which a member does something else than send the next. */
  readonly restlessPercent: number
}

const REQUEST_MS = 5_000

/** Members and their connections. */
export const reconnects: WorkloadKind<ReconnectsParams> = {
  name: 'reconnects',
  needsKafka4: () => true,
  summary: 'members of all four kinds of groups close and reopen their connections, pause and exit',
  params: {
    members: { type: 'number', min: 2, max: 3, mild: 2 },
    restlessPercent: { type: 'number', min: 10, max: 80, mild: 50 },
  },
  calls: {
    often: [],
    seldom: ['Heartbeat', 'ConsumerGroupHeartbeat', 'ShareGroupHeartbeat', 'StreamsGroupHeartbeat'],
  },
  start(stage, { id, params: { members, restlessPercent } }) {
    const all = GROUP_TYPES.flatMap((groupType) => {
      const group = `group-${id}-${groupType}`
      const hasStatic = groupType === 'classic' || groupType === 'consumer'
      return Array.from({ length: members }, (_, at) => {
        const options = {
          groupType,
          group,
          instance: hasStatic && at === 1 ? `${group}-static` : undefined,
          restlessPercent,
          requestMs: REQUEST_MS,
          found: (broker: number) => stage.coordinatorFound(group, broker),
        }
        return new Lives(stage, 'newest', (parts) => {
          const openCaller = () => stage.openCaller(parts)
          return new ReconnectingMember(parts, { ...options, openCaller })
        })
      })
    })
    return {
      calm: () => {},
      hold: () => {},
      unsettled: () => [],
      close() {
        for (const lives of all) lives.close()
      },
    }
  },
}
