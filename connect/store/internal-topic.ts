import { ConfigError } from '../../src/base/errors.ts'
import type { Admin } from '../../src/client/index.ts'
import {
  ensureCompactedTopic,
  findWrongCleanupPolicy,
  type CompactedTopic,
} from '../../src/client/topic-log/compacted-topic.ts'
import type { Clock } from '../../src/ports/clock.ts'
import { ConnectError } from '../api/errors.ts'

export interface WorkerTopic extends CompactedTopic {
  /** The worker setting that names the topic. */
  readonly setting: string
  /** The topic's contents for error messages, such as `connector configurations`. */
  readonly contents: string
}

/**
 * Creates a compacted topic unless it exists. An existing topic that is not compacted would
 * eventually lose state, so it causes a `ConfigError`. Transient failures are retried for up to
 * `timeoutMs`, while `isWanted` returns true.
 */
export async function ensureInternalTopic(
  admin: Admin,
  clock: Clock,
  topic: WorkerTopic,
  timeoutMs: number,
  isWanted: () => boolean = () => true,
  onRetry: (message: string) => void = () => undefined,
): Promise<void> {
  const { name, setting, contents } = topic
  const options = { timeoutMs, isWanted, onRetry, Failure: ConnectError }
  if (!(await ensureCompactedTopic(admin, clock, topic, options))) return
  const policy = await findWrongCleanupPolicy(admin, name)
  if (policy === null) return
  throw new ConfigError(
    `Topic '${name}' supplied via the '${setting}' property is required to have 'cleanup.policy=compact' to guarantee consistency and durability of ${contents}, but found the topic currently has 'cleanup.policy=${policy}'. Continuing would likely result in eventually losing ${contents} and problems restarting this Connect cluster in the future. Change the '${setting}' property in the Connect worker configurations to use a topic with 'cleanup.policy=compact'.`,
    { setting },
  )
}
