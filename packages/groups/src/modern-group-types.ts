// The types of modern groups that a shard coordinates. The records of other types are kept, but their groups are not
// served.

import { newConsumerGroup } from './consumer/membership.ts'
import type { ModernGroupTypes } from './modern-group.ts'
import { newShareGroup } from './share/membership.ts'

export const modernGroupTypes: ModernGroupTypes = {
  consumer: newConsumerGroup,
  share: newShareGroup,
}
