import type { ShardPorts } from '../coordinator/shard.ts'
import type { Group } from './group.ts'
import type { GroupConfig } from './group-config.ts'
import type { GroupSetting } from './group-settings.ts'
import type { TopicHashes } from './modern/topic-hash.ts'
import type { TopicDirectory } from './topic-directory.ts'

/** Dependencies that all shards of a group coordinator share. */
export interface CoordinatorContext {
  readonly config: GroupConfig
  readonly settingOf: GroupSetting
  readonly topics: TopicDirectory
  readonly hashes: TopicHashes
}

/**
 * Everything that a `GroupKind` may use of its shard. Group types depend on this interface and
 * never import `GroupShard`, which imports them.
 */
export interface ShardContext extends CoordinatorContext, ShardPorts {
  /** Every group in the shard, of any type. Only replay adds or removes entries. */
  readonly groups: Map<string, Group>
}
