import type { Config } from '../../src/base/config-def.ts'
import { releaseOf } from '../release/release.ts'

export interface ShareCoordinatorConfig {
  /** share.coordinator.snapshot.update.records.per.snapshot */
  readonly updatesPerSnapshot: number
  /** share.coordinator.write.timeout.ms */
  readonly writeTimeoutMs: number
  /** share.coordinator.load.buffer.size */
  readonly loadBufferBytes: number
  /** share.coordinator.state.topic.prune.interval.ms */
  readonly pruneIntervalMs: number
  /** share.coordinator.cold.partition.snapshot.interval.ms */
  readonly coldSnapshotIntervalMs: number
  /** The release's rule of the same name. */
  readonly validatesShareState: boolean
}

export const DEFAULT_SHARE_COORDINATOR_CONFIG: ShareCoordinatorConfig = {
  updatesPerSnapshot: 500,
  writeTimeoutMs: 5_000,
  loadBufferBytes: 5_242_880,
  pruneIntervalMs: 300_000,
  coldSnapshotIntervalMs: 300_000,
  validatesShareState: true,
}

export function shareCoordinatorConfigFrom(config: Config): ShareCoordinatorConfig {
  return {
    updatesPerSnapshot: config.int('share.coordinator.snapshot.update.records.per.snapshot'),
    writeTimeoutMs: config.int('share.coordinator.write.timeout.ms'),
    loadBufferBytes: config.int('share.coordinator.load.buffer.size'),
    pruneIntervalMs: config.int('share.coordinator.state.topic.prune.interval.ms'),
    coldSnapshotIntervalMs: config.int('share.coordinator.cold.partition.snapshot.interval.ms'),
    validatesShareState: releaseOf(config).rules.validatesShareState,
  }
}
