import { ConfigError, hasErrorCode, TimeoutError } from '../../src/base/errors.ts'
import {
  ConfigResourceType,
  isRetriableError,
  KafkaError,
  type Admin,
} from '../../src/client/index.ts'
import type { Clock } from '../../src/ports/clock.ts'
import { ConnectError } from '../api/errors.ts'

const RETRY_MS = 1000
const CLEANUP = 'cleanup.policy'
const COMPACT = 'compact'

export interface InternalTopic {
  readonly name: string
  /** The worker setting that names the topic. */
  readonly setting: string
  /** The topic's contents for error messages, such as `connector configurations`. */
  readonly contents: string
  /** -1 selects the broker's default. */
  readonly partitions: number
  readonly replicationFactor: number
  /** The worker setting that `replicationFactor` comes from. */
  readonly replicationSetting?: string
  readonly configs: Readonly<Record<string, string>>
}

/** This worker may not create topics, so assume that they exist or will be auto-created. */
const NOT_ALLOWED = [
  'TOPIC_AUTHORIZATION_FAILED',
  'CLUSTER_AUTHORIZATION_FAILED',
  'UNSUPPORTED_VERSION',
]

/**
 * Creates a compacted topic unless it exists. An existing topic that is not compacted would
 * eventually lose state, so it causes a `ConfigError`. Transient failures are retried for up to
 * `timeoutMs`, while `isWanted` returns true.
 */
export async function ensureInternalTopic(
  admin: Admin,
  clock: Clock,
  topic: InternalTopic,
  timeoutMs: number,
  isWanted: () => boolean = () => true,
  onRetry: (message: string) => void = () => undefined,
): Promise<void> {
  const untilMs = clock.monoMs() + timeoutMs
  let hasWarned = false
  while (isWanted()) {
    const problem = await createTopic(admin, topic)
    if (problem === null) return
    if (problem === 'exists') return checkCleanup(admin, topic)
    const reason = explain(problem, topic)
    if (!isTransient(problem) || clock.monoMs() >= untilMs) {
      throw new ConnectError(
        `Error while attempting to create/find topic(s) '${topic.name}': ${reason}`,
        { cause: problem },
      )
    }
    if (!hasWarned)
      onRetry(`Cannot create topic '${topic.name}', retrying for ${timeoutMs} ms: ${reason}`)
    hasWarned = true
    await new Promise<void>((resolve) => {
      clock.after(RETRY_MS, 'connect.topic.retry', resolve)
    })
  }
}

async function createTopic(admin: Admin, topic: InternalTopic): Promise<Error | 'exists' | null> {
  const { name, partitions, replicationFactor, configs } = topic
  try {
    await admin.createTopics([
      { name, partitions, replicationFactor, configs: { ...configs, [CLEANUP]: COMPACT } },
    ])
    return null
  } catch (error) {
    if (!(error instanceof Error)) throw error
    return hasErrorCode(error, 'TOPIC_ALREADY_EXISTS', ...NOT_ALLOWED) ? 'exists' : error
  }
}

/** Too few brokers counts as transient, because the others may still be starting. */
function isTransient(problem: Error): boolean {
  return problem instanceof TimeoutError || isRetriableError(problem) || lacksBrokers(problem)
}

function explain(problem: Error, { replicationSetting, replicationFactor }: InternalTopic): string {
  if (!lacksBrokers(problem) || replicationSetting === undefined) return problem.message
  return `${problem.message} Start more brokers or lower ${replicationSetting}=${replicationFactor}`
}

function lacksBrokers(problem: Error): boolean {
  return hasErrorCode(problem, 'INVALID_REPLICATION_FACTOR')
}

async function checkCleanup(admin: Admin, topic: InternalTopic): Promise<void> {
  const { name, setting, contents } = topic
  let policy: string | null
  try {
    const resource = { type: ConfigResourceType.TOPIC, name }
    policy =
      (await admin.configs.describe(resource)).find((each) => each.name === CLEANUP)?.value ?? null
  } catch (error) {
    // Skip the check if the broker rejects the request, for example for lack of permission.
    if (error instanceof KafkaError) return
    throw error
  }
  if (policy === null || policy === COMPACT) return
  throw new ConfigError(
    `Topic '${name}' supplied via the '${setting}' property is required to have '${CLEANUP}=${COMPACT}' to guarantee consistency and durability of ${contents}, but found the topic currently has '${CLEANUP}=${policy}'. Continuing would likely result in eventually losing ${contents} and problems restarting this Connect cluster in the future. Change the '${setting}' property in the Connect worker configurations to use a topic with '${CLEANUP}=${COMPACT}'.`,
  )
}
