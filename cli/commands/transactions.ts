import { keyOf, topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import { messageOf } from '../../src/base/errors.ts'
import type { Admin, Properties } from '../../src/client/index.ts'
import { argumentToolCommand, connectionOf, runArgumentTool, textOf } from '../argument-tool.ts'
import { tabTable } from '../columns.ts'
import { readProperties } from '../command-config.ts'
import type { ToolCommand, ToolIo } from '../kafka-tool.ts'
import type { ParsedArguments } from '../options/argument-parser.ts'
import { withCallName, ToolError } from '../tool-errors.ts'
import { abortSpec, abortTransaction } from '../transactions/abort-transaction.ts'
import { findHanging } from '../transactions/find-hanging.ts'
import { failure, orFail, valueOf } from '../transactions/request-failure.ts'
import { TRANSACTIONS_TOOL } from '../transactions/transaction-arguments.ts'
import { withAdmin } from '../tool-admin.ts'

const DEFAULT_MAX_TIMEOUT_MINUTES = 15
const MINUTE_MS = 60_000
const NONE = 'None'

/** Returns the lines to print, if any. */
type Action = (admin: Admin) => Promise<readonly string[] | void>

export function transactionsCommand(): ToolCommand {
  const summary = 'Inspect transactions and abort hanging ones (kafka-transactions.sh).'
  return argumentToolCommand(TRANSACTIONS_TOOL, summary, runTransactions)
}

export function runTransactions(args: readonly string[], io: ToolIo): Promise<number> {
  const run = async (parsed: ParsedArguments): Promise<void> => {
    const action = actionOf(parsed)
    const lines = await withAdmin(connectionOf(parsed, propertiesOf(parsed)), io, action)
    for (const line of lines ?? []) io.out(line)
  }
  return runArgumentTool(TRANSACTIONS_TOOL, args, io, run, 1)
}

function propertiesOf({ values }: ParsedArguments): Properties {
  const file = textOf(values, 'command-config')
  try {
    return file === null ? {} : readProperties(file)
  } catch (error) {
    throw new ToolError(failure('Failed to load admin client properties', messageOf(error)))
  }
}

/** Validates the arguments before connecting. Throws `ToolError`. */
function actionOf(parsed: ParsedArguments): Action {
  const { command, values } = parsed
  switch (command) {
    case 'list':
      return listAction(parsed)
    case 'describe':
      return describeAction(textOf(values, 'transactional-id') ?? '')
    case 'describe-producers':
      return producersAction(parsed)
    case 'abort': {
      const spec = abortSpec(parsed)
      return (admin) => abortTransaction(admin, partitionOf(parsed), spec)
    }
    case 'find-hanging':
      return hangingAction(parsed)
    default: {
      const transactionalId = textOf(values, 'transactionalId') ?? ''
      const failed = `Failed to force terminate transactionalId \`${transactionalId}\``
      return (admin) => orFail(failed, admin.transactions.forceTerminate(transactionalId))
    }
  }
}

function listAction(parsed: ParsedArguments): Action {
  const durationMs = numberOf(parsed, 'duration-filter') ?? -1
  const pattern = textOf(parsed.values, 'transactional-id-pattern')
  return async (admin) => {
    const response = admin.transactions.list({ durationMs, pattern })
    const listed = await orFail(
      'Failed to list transactions',
      withCallName('listTransactions(api=METADATA)', response),
    )
    return tabTable(listed, {
      TransactionalId: ({ transactionalId }) => transactionalId,
      Coordinator: ({ coordinator }) => coordinator,
      ProducerId: ({ producerId }) => producerId,
      TransactionState: ({ state }) => state,
    })
  }
}

function describeAction(transactionalId: string): Action {
  return async (admin) => {
    const response = admin.transactions.describe(transactionalId)
    const described = await orFail(
      `Failed to describe transaction state of transactional-id \`${transactionalId}\``,
      withCallName('describeTransactions(api=FIND_COORDINATOR)', response),
      ({ code, message }) => {
        const why =
          code === 'TRANSACTIONAL_ID_NOT_FOUND' ? 'because the ID could not be found' : null
        return why === null
          ? message
          : `DescribeTransactions request for transactionalId \`${transactionalId}\` failed ${why}`
      },
    )
    const nowMs = Date.now()
    return tabTable([described], {
      CoordinatorId: ({ coordinator }) => coordinator,
      TransactionalId: () => transactionalId,
      ProducerId: ({ producerId }) => producerId,
      ProducerEpoch: ({ producerEpoch }) => producerEpoch,
      TransactionState: ({ state }) => state,
      TransactionTimeoutMs: ({ timeoutMs }) => timeoutMs,
      CurrentTransactionStartTimeMs: ({ startedMs }) => startedMs ?? NONE,
      TransactionDurationMs: ({ startedMs }) => (startedMs === null ? NONE : nowMs - startedMs),
      TopicPartitions: ({ partitions }) => partitions.map(keyOf).join(','),
    })
  }
}

function producersAction(parsed: ParsedArguments): Action {
  const partition = partitionOf(parsed)
  const key = topicPartitionKey(partition.topic, partition.partition)
  const broker = numberOf(parsed, 'broker-id')
  const where = broker === null ? 'leader' : `broker ${broker}`
  const failed = `Failed to describe producers for partition ${key} on ${where}`
  return async (admin) => {
    // Fail fast on an unknown topic; the leader lookup would retry until it timed out.
    if (broker === null) await orFail(failed, admin.topics.describe([partition.topic]))
    const response = admin.transactions.describeProducers([partition], { broker })
    const outcomes = await orFail(
      failed,
      withCallName('describeProducers(api=DESCRIBE_PRODUCERS)', response),
    )
    const producers = await orFail(failed, valueOf(outcomes.get(key)))
    return tabTable(producers, {
      ProducerId: ({ producerId }) => producerId,
      ProducerEpoch: ({ producerEpoch }) => producerEpoch,
      LatestCoordinatorEpoch: ({ coordinatorEpoch }) => coordinatorEpoch,
      LastSequence: ({ lastSequence }) => lastSequence,
      LastTimestamp: ({ lastTimestampMs }) => lastTimestampMs,
      CurrentTransactionStartOffset: ({ openSince }) => openSince ?? NONE,
    })
  }
}

function hangingAction(parsed: ParsedArguments): Action {
  const topic = textOf(parsed.values, 'topic')
  const broker = numberOf(parsed, 'broker-id')
  const partition = numberOf(parsed, 'partition')
  if (topic === null && broker === null) {
    throw new ToolError(
      'The `find-hanging` command requires either --topic or --broker-id to limit the scope of the search',
    )
  }
  if (partition !== null && topic === null) {
    throw new ToolError('The --partition argument requires --topic to be provided')
  }
  const minutes = numberOf(parsed, 'max-transaction-timeout') ?? DEFAULT_MAX_TIMEOUT_MINUTES
  const maxTimeoutMs = minutes * MINUTE_MS
  return async (admin) => {
    const search = { broker, topic, partition, maxTimeoutMs, nowMs: Date.now() }
    return findHanging(admin, search)
  }
}

function partitionOf(parsed: ParsedArguments): TopicPartition {
  const topic = textOf(parsed.values, 'topic') ?? ''
  return { topic, partition: numberOf(parsed, 'partition') ?? 0 }
}

function numberOf({ values }: ParsedArguments, name: string): number | null {
  const text = textOf(values, name)
  return text === null ? null : Number(text)
}
