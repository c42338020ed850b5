import { ConfigError, TimeoutError } from '../../src/base/errors.ts'
import {
  ConfigResourceType,
  isRetriableError,
  KafkaError,
  type Admin,
} from '../../src/client/index.ts'
import type { Clock } from '../../src/ports/clock.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { ConnectError } from '../api/errors.ts'

const RETRY_MS = 1000
const CLEANUP = 'cleanup.policy'
const COMPACT = 'compact'

/** A topic that the workers of a group keep their state in. */
export interface InternalTopic {
  readonly name: string
  /** The worker's setting that names it. */
  readonly setting: string
  /** What is in it, for messages: `connector configurations`. */
  readonly holds: string
  /** -1: the broker's default. */
  readonly partitions: number
  readonly replicationFactor: number
  /** The worker setting that `replicationFactor` comes from. */
  readonly replicationSetting?: string
  readonly configs: Readonly<Record<string, string>>
}

/** The broker does not let this worker create topics: they exist, or the broker creates them by itself. */
const NOT_FOR_US: ReadonlySet<number> = new Set([
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.UNSUPPORTED_VERSION,
])

/**
 * Creates the topic, compacted, unless it exists. One that exists and is not compacted is refused, as it would lose
 * state some day: `ConfigError`. Tries again while brokers are missing, for at most `timeoutMs` and while it `isWanted`.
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
    if (!mayPass(problem) || clock.monoMs() >= untilMs) {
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
    if (!(error instanceof KafkaError)) return error
    if (error.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return 'exists'
    return NOT_FOR_US.has(error.errorCode) ? 'exists' : error
  }
}

/** Too few brokers for its replicas may be a matter of time. */
function mayPass(problem: Error): boolean {
  return problem instanceof TimeoutError || isRetriableError(problem) || lacksBrokers(problem)
}

function explain(problem: Error, { replicationSetting, replicationFactor }: InternalTopic): string {
  if (!lacksBrokers(problem) || replicationSetting === undefined) return problem.message
  return `${problem.message} Start more brokers or lower ${replicationSetting}=${replicationFactor}`
}

function lacksBrokers(problem: Error): boolean {
  return problem instanceof KafkaError && problem.errorCode === ErrorCode.INVALID_REPLICATION_FACTOR
}

async function checkCleanup(admin: Admin, topic: InternalTopic): Promise<void> {
  const { name, setting, holds } = topic
  let policy: string | null
  try {
    const resource = { type: ConfigResourceType.TOPIC, name }
    policy =
      (await admin.configs.describe(resource)).find((each) => each.name === CLEANUP)?.value ?? null
  } catch (error) {
    // Who may not look cannot check.
    if (error instanceof KafkaError) return
    throw error
  }
  if (policy === null || policy === COMPACT) return
  throw new ConfigError(
    `Topic '${name}' supplied via the '${setting}' property is required to have '${CLEANUP}=${COMPACT}' to guarantee consistency and durability of ${holds}, but found the topic currently has '${CLEANUP}=${policy}'. Continuing would likely result in eventually losing ${holds} and problems restarting this Connect cluster in the future. Change the '${setting}' property in the Connect worker configurations to use a topic with '${CLEANUP}=${COMPACT}'.`,
  )
}
