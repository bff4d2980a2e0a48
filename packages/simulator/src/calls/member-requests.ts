// Notes the requests that name a member of a group, and their answers, as they pass between the network and a broker.
import { type Asked, joined, responseIn } from '@actorlog/fault-effects'
import { errorCodes } from '@actorlog/protocol'
import {
  consumerGroupHeartbeatApi,
  heartbeatApi,
  joinGroupApi,
  leaveGroupApi,
  offsetCommitApi,
  shareGroupHeartbeatApi,
  streamsGroupHeartbeatApi,
  syncGroupApi,
} from '@actorlog/protocol/client'
import type { ConnectionSpan, MemberRequest } from '@actorlog/simulator-checkers/checkers'
import type { Kernel } from '../world/kernel.ts'

const KINDS: ReadonlyMap<number, MemberRequest['kind']> = new Map([
  [offsetCommitApi.key, 'commit'],
  [joinGroupApi.key, 'join'],
  [heartbeatApi.key, 'heartbeat'],
  [leaveGroupApi.key, 'leave'],
  [syncGroupApi.key, 'sync'],
  [consumerGroupHeartbeatApi.key, 'heartbeat'],
  [shareGroupHeartbeatApi.key, 'heartbeat'],
  [streamsGroupHeartbeatApi.key, 'heartbeat'],
])

/** How these requests name a member. */
interface Named {
  readonly memberId: string
  readonly groupInstanceId?: string | null
  readonly instanceId?: string | null
}

/** The fields that they have in common. LeaveGroup has `members` from version 3 on. */
interface Request extends Named {
  readonly groupId: string
  readonly memberEpoch?: number
  readonly members?: readonly Named[]
}

/** OffsetCommit has an error code for each partition. */
interface Response {
  readonly errorCode?: number
  readonly memberId?: string | null
  readonly topics?: readonly { readonly partitions: readonly { readonly errorCode: number }[] }[]
}

type OpenRequest = { -readonly [Name in keyof MemberRequest]: MemberRequest[Name] }

/** Those of one run. */
export class MemberRequests {
  readonly all: MemberRequest[] = []
  readonly #kernel: Kernel
  readonly #open = new WeakMap<Asked, readonly OpenRequest[]>()

  constructor(kernel: Kernel) {
    this.#kernel = kernel
  }

  arrived(asked: Asked, broker: number, connection: ConnectionSpan): void {
    const ofApi = KINDS.get(asked.apiKey)
    const request = ofApi && (asked.body() as Request | undefined)
    if (ofApi === undefined || request === undefined) return
    const named = request.members?.length ? request.members : [request]
    const noted = named.map((who) => ({
      broker,
      connection,
      kind: kindByEpoch(request) ?? ofApi,
      group: request.groupId,
      member: who.memberId,
      instance: who.groupInstanceId ?? who.instanceId ?? null,
      arrivedAtUs: this.#kernel.nowUs,
      answer: undefined,
    }))
    this.all.push(...noted)
    this.#open.set(asked, noted)
  }

  answered(asked: Asked, frame: readonly Uint8Array[]): void {
    for (const request of this.#open.get(asked) ?? []) {
      const response = responseIn(asked, joined(frame)) as Response | undefined
      const errorCode =
        response?.errorCode ??
        response?.topics?.[0]?.partitions[0]?.errorCode ??
        errorCodes.UNKNOWN_SERVER_ERROR
      request.answer = { atUs: this.#kernel.nowUs, errorCode }
      if (request.kind === 'join') request.member ||= response?.memberId ?? ''
    }
  }
}

function kindByEpoch({ memberEpoch }: Request): MemberRequest['kind'] | undefined {
  if (memberEpoch === undefined || memberEpoch > 0) return undefined
  return memberEpoch === 0 ? 'join' : 'leave'
}
