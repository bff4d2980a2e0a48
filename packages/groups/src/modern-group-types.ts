// The types of modern groups that a shard coordinates. The records of other types are kept, but their groups are not served.
import type { ModernGroup, ModernGroupType } from './modern-group.ts'

/** Makes a group without any state, by type. */
export const modernGroupTypes: { readonly [T in ModernGroupType]?: (id: string) => ModernGroup } =
  {}
