import { present } from '../../../src/base/assert.ts'
import { hasErrorCode, KafketteError, messageOf } from '../../../src/base/errors.ts'
import { keyOf } from '../../../src/base/topic-partition.ts'
import type { RecordsToDelete } from '../../../src/client/admin/admin-records.ts'
import { OffsetSpec } from '../../../src/client/index.ts'
import { poll } from '../../../src/real/until.ts'
import type { ClusterAdmin } from '../../../fixture/base/cluster-admin.ts'
import type { EmptiedTopic } from '../../model/admin.ts'
import { alterConfig, describeConfigs, queueConfigChange } from './topic-configs.ts'
import type { ConfigRow } from '../../model/responses.ts'

const POLICY = 'cleanup.policy'
/** The leaders apply a config shortly after the controller has committed it. */
const POLICY_TIMEOUT_MS = 5000

/** Stops at the last stable offset, so that an open transaction does not lose its first records. */
export async function emptyTopic(admin: ClusterAdmin, topic: string): Promise<EmptiedTopic> {
  const { partitions } = present((await admin.topics.describe([topic]))[0], 'a description')
  const offline = partitions.find(({ leader }) => leader < 0)
  if (offline !== undefined) {
    const message = `${topic}-${offline.partition} has no leader, so no records were deleted`
    throw new KafketteError('LEADER_NOT_AVAILABLE', message)
  }

  const timestampMs = OffsetSpec.LATEST
  const queries = partitions.map(({ partition }) => ({ topic, partition, timestampMs }))
  // In this order, a record that arrives in between does not look like an open transaction.
  const ends = await admin.listOffsets(queries)
  const stable = await admin.listOffsets(queries, { isolation: 'read_committed' })
  const limits = queries.map((query) => ({
    ...query,
    offset: present(stable.get(keyOf(query)), 'an offset').offset,
  }))

  await queueConfigChange(admin, () => deleteRecords(admin, topic, limits))

  const open = limits.filter((each) => each.offset < (ends.get(keyOf(each))?.offset ?? 0))
  return { openPartitions: open.map(({ partition }) => partition) }
}

/** Kafka rejects DeleteRecords for a topic whose only cleanup policy is `compact`. */
async function allowDeletion(admin: ClusterAdmin, topic: string): Promise<ConfigRow | undefined> {
  const config = (await describeConfigs(admin, topic)).find(({ name }) => name === POLICY)
  const policy = config?.value ?? ''
  if (!policy.includes('compact') || policy.includes('delete')) return undefined

  await alterConfig(admin, topic, POLICY, 'compact,delete')
  return config
}

async function restorePolicy(admin: ClusterAdmin, topic: string, config: ConfigRow): Promise<void> {
  try {
    await alterConfig(admin, topic, POLICY, config.isOverride ? config.value : null)
  } catch (error) {
    const message = `${POLICY} may still be compact,delete; set it back to ${config.value}. ${messageOf(error)}`
    throw new KafketteError(codeOf(error), message)
  }
}

async function deleteRecords(
  admin: ClusterAdmin,
  topic: string,
  limits: readonly RecordsToDelete[],
): Promise<void> {
  let failures: readonly (readonly [partition: string, error: unknown])[] = []
  let replaced: ConfigRow | undefined
  await poll({ timeoutMs: POLICY_TIMEOUT_MS }, async () => {
    // At first, a broker may still report the temporary policy of the previous request.
    replaced ??= await allowDeletion(admin, topic)
    const results = await admin.records.delete(limits)
    failures = [...results].filter(([, result]) => result instanceof Error)
    return !failures.some(([, error]) => hasErrorCode(error, 'POLICY_VIOLATION'))
  }).finally(() => replaced && restorePolicy(admin, topic, replaced))
  if (failures[0] === undefined) return

  const [partition, error] = failures[0]
  throw new KafketteError(
    codeOf(error),
    `${failures.length} of ${limits.length} partitions did not confirm the deletion. ${partition}: ${messageOf(error)}`,
  )
}

function codeOf(error: unknown): string {
  return error instanceof KafketteError ? error.code : 'UNEXPECTED'
}
