// How far the members of a streams group have restored the state of their tasks, as they report it since Kafka 4.4.
import type { StreamsGroupHeartbeatRequest } from '@actorlog/protocol/client'
import { type TaskId, taskId } from './tasks.ts'

type Offsets = NonNullable<StreamsGroupHeartbeatRequest['taskOffsets']>

/** The sums of the changelog offsets that a member has of each task, and of the ends of those changelogs. */
export interface TaskOffsets {
  readonly taskOffsets: Offsets
  readonly taskEndOffsets: Offsets
}

export const NO_TASK_OFFSETS: TaskOffsets = { taskOffsets: [], taskEndOffsets: [] }

/** A list that the request leaves out stays as it was. */
export function updatedTaskOffsets(
  old: TaskOffsets,
  request: StreamsGroupHeartbeatRequest,
): TaskOffsets {
  return {
    taskOffsets: request.taskOffsets?.toSorted(byTask) ?? old.taskOffsets,
    taskEndOffsets: request.taskEndOffsets?.toSorted(byTask) ?? old.taskEndOffsets,
  }
}

export function offsetsByTask({ taskOffsets }: TaskOffsets): Map<TaskId, number> {
  return new Map(taskOffsets.map((it) => [taskId(it.subtopologyId, it.partition), it.offset]))
}

function byTask(one: Offsets[number], other: Offsets[number]): number {
  if (one.subtopologyId === other.subtopologyId) return one.partition - other.partition
  return one.subtopologyId < other.subtopologyId ? -1 : 1
}
