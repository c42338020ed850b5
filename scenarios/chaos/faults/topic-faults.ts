// The faults that remove records from the input topic. Each resolves when its fault has ended, with
// null or with the reason why it did not apply. They remove only copies that the application has never
// seen, and inputs that it has finished, so every input still needs its output.
import { logOffsetOf } from '../../../failures/history/journal/index.ts'
import { interpretResponse } from '../../../failures/history/index.ts'
import type { InputLog } from '../input/input-log.ts'
import { quote, type Item } from '../record-id.ts'
import type { CompactionFault, RetentionFault } from '../scenario.ts'
import { interpretOnce } from '../watch/observed-facts.ts'
import {
  awaitProgress,
  catchUpUnder,
  feedOf,
  NO_INPUT_LEFT,
  shortenFetches,
  whileLagging,
} from './consumer-lag.ts'
import {
  TRIGGER_TIMEOUT_MS,
  warnOfDefect,
  type FaultContext,
  type InjectorOptions,
} from './fault-context.ts'
import { restartApp } from './restart-app.ts'
import { TimeoutError } from '../../../src/base/errors.ts'
import { describePosition } from '../verdict/delivery.ts'
import { HeldRecords } from '../watch/held-records.ts'

const RECORDS_PER_PARTITION = 4
const POLL_MS = 200

/** Like `passCommittedOffset`, but an earlier leader change cannot stall the offset reset. */
export async function applyRetention(
  options: InjectorOptions,
  fault: Pick<RetentionFault, 'restart'>,
  context: FaultContext,
): Promise<string | null> {
  const workaround = fault.restart === true ? null : await disconnectStaleLookups(options)
  const missed = await passCommittedOffset(options, fault, context)
  if (workaround !== null) await catchUpUnder(options, context, workaround)
  return missed
}

/**
 * A consumer can keep fetching from a former leader, so any earlier move can make its ListOffsets fail.
 * A disconnect makes a client with that defect refresh its metadata. Returns null for other clients.
 */
export async function disconnectStaleLookups(
  options: InjectorOptions,
): Promise<{ remove(): void } | null> {
  if (!(await warnOfDefect(options, 'list-offsets'))) return null

  const { cluster, appIds: clientId } = options.environment
  return cluster.observe({
    api: 'ListOffsets',
    clientId,
    onResponse: ({ request, body }) => {
      const isStale = interpretResponse(interpretOnce(request), body).some(
        (fact) => fact.kind === 'rejected' && fact.error === 'NOT_LEADER_OR_FOLLOWER',
      )
      return isStale ? 'drop' : undefined
    },
  })
}

export async function passCommittedOffset(
  options: InjectorOptions,
  { restart = false }: Pick<RetentionFault, 'restart'>,
  context: FaultContext,
): Promise<string | null> {
  const feed = feedOf(options)
  const { clients } = options.environment
  const skipReason = findDeletionSkipReason(options)
  if (skipReason !== null) return skipReason

  context.held?.release()
  return feed.withLog(async (log) => {
    if (!(await awaitDeletable(options, log)))
      return 'the application had not finished its earlier input'

    const records = log.peek(feed.allow(RECORDS_PER_PARTITION * log.records.partitions))
    if (records.length === 0) return NO_INPUT_LEFT

    // The log then starts in the middle of a batch.
    const expire = async (): Promise<void> => {
      const [codec = 'none'] = clients.codecs
      const items = await log.send(
        [...records, ...records],
        log.openProducer({ 'compression.type': codec }),
      )
      log.items.push(...items.slice(records.length))
      await deleteThrough(options, items.slice(0, records.length))
      context.log(
        'injected',
        `The log start offsets of ${quote(log.topic)} pass the committed offsets`,
      )
    }

    context.witness(records.length)
    if (restart) await restartApp(options, 'stop', context, expire)
    else await whileLagging(options, null, expire)
    return null
  })
}

export async function compactInput(
  options: InjectorOptions,
  { lenient = false, optional = false }: CompactionFault,
  context: FaultContext,
): Promise<string | null> {
  const { configs } = options.environment.cluster.admin
  const feed = feedOf(options)
  if (feed.keys !== 'unique') return 'the input has repeated or missing keys'
  if (feed.allow(1) === 0) return NO_INPUT_LEFT

  const resource = { type: 'TOPIC', name: feed.topic } as const
  const wanted = new Map([
    ['cleanup.policy', 'compact'],
    ['min.compaction.lag.ms', '0'],
  ])
  const before = (await configs.describe(resource)).filter(({ name }) => wanted.has(name))
  const configure = (values?: typeof wanted): Promise<void> =>
    configs.alter(
      resource,
      before.map(({ name, value }) => ({
        name,
        value: values?.get(name) ?? value,
        operation: 'SET',
      })),
    )

  const wasCompacted = before.some(({ value }) => value?.includes('compact'))
  const isStrict = !lenient || wasCompacted
  const keepsEmpty = isStrict || !(await warnOfDefect(options, 'empty-batches'))
  const endsInGaps = isStrict || !(await warnOfDefect(options, 'trailing-gaps'))
  if (!isStrict && optional) return 'the input is not compacted; --faults compaction tests it'
  if (!keepsEmpty || !endsInGaps) {
    const message =
      "the client's known defect with compaction, because the input is not compacted; --faults compaction tests it"
    options.history.add({ kind: 'untested', message })
  }

  context.held?.release()
  // Every other partition gets responses that end with a gap, or have no record at all.
  const single = shortenFetches(options, ([first], partition) =>
    endsInGaps && partition % 2 === 0 ? first : undefined,
  )

  await feed.withLog(async (log) => {
    await whileLagging(options, log, async () => {
      await configure(wanted)
      const copies = await writeWithCopies(
        log,
        feed.allow(RECORDS_PER_PARTITION * log.records.partitions),
        keepsEmpty,
      )
      await compactAway(options, copies)
      await configure()

      context.witness(copies.length)
      context.log(
        'injected',
        `Compaction removes ${copies.length} unread records from ${quote(log.topic)}`,
      )
    })
  })
  await catchUpUnder(options, context, single)

  const message =
    'tombstones in the input, because the baseline does not show which output they need'
  options.history.add({ kind: 'untested', message })
  return null
}

export function findDeletionSkipReason({ outputs }: InjectorOptions): string | null {
  const isOpaque = outputs.targets.length === 0 || outputs.targets.some(({ isFinal }) => isFinal)
  return isOpaque ? 'an aggregate or a custom check may need the deleted input' : null
}

/** Whether the application has finished every input, so that none is needed again. */
export function awaitDeletable(options: InjectorOptions, { items }: InputLog): Promise<boolean> {
  return awaitProgress(options, TRIGGER_TIMEOUT_MS, () =>
    items.every((item) => options.progress.isDone(item)),
  )
}

/** Deletes these records, and all before them. */
export async function deleteThrough(
  { environment }: InjectorOptions,
  items: readonly Item[],
): Promise<void> {
  const tails = [...new Map(items.map((item) => [item.partition, item])).values()]
  const results = await environment.cluster.admin.records.delete(
    tails.map(({ topic, partition, offset }) => ({
      topic,
      partition,
      offset: logOffsetOf(offset) + 1,
    })),
  )
  for (const result of results.values()) if (result instanceof Error) throw result
}

/**
 * Writes inputs between copies of later ones, and returns the copies. They are at the start, in the
 * middle and at the end of a batch, and fill three more. The cleaner keeps two of those as empty
 * batches, if each is the last of an idempotent producer.
 */
async function writeWithCopies(
  log: InputLog,
  count: number,
  keepsEmpty: boolean,
): Promise<readonly Item[]> {
  const records = log.peek(count)
  const early = records.slice(0, Math.floor(count / 2))
  const late = records.slice(early.length)
  const properties = { 'enable.idempotence': `${keepsEmpty}` }
  const first = log.openProducer(properties)

  const mixed = await log.send([...early.flatMap((record) => [...late, record]), ...late], first)
  const isInput = (index: number): boolean => index % (late.length + 1) === late.length
  log.items.push(...mixed.filter((_, index) => isInput(index)))

  const copies = mixed.filter((_, index) => !isInput(index))
  for (const producer of [first, first, log.openProducer(properties)])
    copies.push(...(await log.send(late, producer)))

  log.items.push(...(await log.send(late)))
  return copies
}

/** Every replica must lose the copies, and a follower compacts only below its own high watermark. */
async function compactAway(
  { environment: { cluster }, clock, timeoutMs }: InjectorOptions,
  copies: readonly Item[],
): Promise<void> {
  const positions = new Set(
    copies.map((each) => describePosition({ ...each, offset: logOffsetOf(each.offset) })),
  )
  const partitions = [
    ...new Map(copies.map(({ topic, partition }) => [partition, { topic, partition }])).values(),
  ]
  const [first] = partitions
  if (first === undefined) return

  const isCompacted = async (): Promise<boolean> => {
    await cluster.compact()

    const directories = await Promise.all(
      cluster.brokers.map(({ id }) => cluster.admin.logDirs.describe(id, partitions)),
    )
    const sizes = directories
      .flat()
      .flatMap(({ replicas }) =>
        replicas.map(({ partition, sizeBytes }) => `${partition} ${sizeBytes}`),
      )
    if (new Set(sizes).size > partitions.length) return false

    const records = await new HeldRecords(clock.signal).read(cluster, first.topic, timeoutMs)
    return !records.some((each) => positions.has(describePosition(each)))
  }

  if (!(await clock.until(timeoutMs, isCompacted, POLL_MS))) {
    throw new TimeoutError(`the brokers did not compact ${quote(first.topic)}`)
  }
}
