import type { Offset } from '../../src/base/ids.ts'
import { idlePorts, replayLog, type ReadBatches } from '../coordinator/log-replay.ts'
import { dumpOfGroups } from './group-dump.ts'
import { DEFAULT_GROUP_CONFIG } from './group-config.ts'
import { GroupShard } from './group-shard.ts'
import type { CoordinatorContext } from './shard-context.ts'
import { TopicHashes } from './modern/topic-hash.ts'
import type { TopicDirectory } from './topic-directory.ts'

/** Replay does not look up topics. */
const NO_TOPICS: TopicDirectory = {
  byName: () => null,
  byId: () => null,
  names: () => [],
  version: () => -1,
}
const WITHOUT_TOPICS: CoordinatorContext = {
  config: DEFAULT_GROUP_CONFIG,
  settingOf: () => 0,
  topics: NO_TOPICS,
  hashes: new TopicHashes(NO_TOPICS),
}

/** The dump of a fresh shard into which the records of [from, upTo) were replayed. */
export function dumpOfReplay(read: ReadBatches, from: Offset, upTo: Offset): string {
  const shard = new GroupShard(idlePorts(), WITHOUT_TOPICS)
  replayLog(shard, read, from, upTo)
  return dumpOfGroups(shard)
}
