// Adds a partition to the input. No timer can tell a client that never notices it from one that checks
// every ten minutes, so only a client that is known to have no such check must react without help.
import { interpretResponse } from '../../../failures/history/index.ts'
import { hasDefect } from '../../../failures/causes/index.ts'
import { findTopicRoles } from '../history/topic-use.ts'
import { inPartition } from '../input/input-records.ts'
import { quote } from '../record-id.ts'
import { commandOf } from '../scenario-fields.ts'
import { interpretOnce } from '../watch/observed-facts.ts'
import { awaitProgress, feedOf } from './consumer-lag.ts'
import type { FaultContext, InjectorOptions } from './fault-context.ts'
import { rotateLeaders } from './replica-sizes.ts'
import { restartApp } from './restart-app.ts'
import { lacksGracefulStop } from './platform-limits.ts'

const NOTICE_MS = 3000

/** Resolves when the fault has ended, with null or with the reason why it did not apply. */
export async function addPartition(
  options: InjectorOptions,
  context: FaultContext,
): Promise<string | null> {
  const { scenario, environment, history } = options
  const { cluster } = environment
  const feed = feedOf(options)
  const { topic, partitions: added } = feed

  const members = (await environment.members()).filter(
    ({ protocolType }) => protocolType === 'consumer',
  )
  const skipReason =
    members.length === 0 ? 'the application is not in a consumer group' : findSkipReason(options)
  if (skipReason !== null) return skipReason

  const informed = new Set<string | null>()
  const observer = cluster.observe({
    api: 'Metadata',
    onResponse: ({ request, body }) => {
      const isInformed = interpretResponse(interpretOnce(request), body).some(
        (fact) => fact.kind === 'described' && fact.topic === topic && fact.leaders.length > added,
      )
      if (isInformed) informed.add(request.clientId)
    },
  })

  context.held?.release()
  await feed.withLog(async (log) => {
    await cluster.admin.createPartitions(topic, added + 1)
    await cluster.until.leader(topic, added)
    log.records.partitions = added + 1

    const records = log.peek(feed.allow(3 * (added + 1)))
    const items = await log.send(
      records.map((record) => inPartition(record, added)),
      log.openProducer(),
    )
    log.items.push(...items)
    context.witness(items.length)
  })
  context.log(
    'injected',
    `${quote(topic)} gets partition ${added}, and its leaders move so that clients refresh their metadata`,
  )
  await rotateLeaders(cluster, [topic])

  // A client may take the new leaders from its Fetch responses (KIP-951), but not after a disconnect.
  const disconnects = members
    .filter(({ clientId }) => !informed.has(clientId))
    .map(({ clientId }) =>
      cluster.fault({ api: 'Fetch', clientId, disconnect: true, optional: true }),
    )

  const mustNotice = (): boolean =>
    members.every(
      ({ clientId }) =>
        informed.has(clientId) && hasDefect('no-partition-recheck', history.events, clientId),
    )
  const isConsumed = (): boolean =>
    feed.items.some((item) => item.partition === added && options.progress.isProcessed(item))
  const needsNoHelp = await awaitProgress(options, NOTICE_MS, () => mustNotice() || isConsumed())
  for (const each of [observer, ...disconnects]) each.remove()
  if (needsNoHelp) return null

  const message =
    'whether the consumer notices a new partition on its own, because its client may check only every few minutes'
  history.add({ kind: 'untested', message })
  if (commandOf(scenario) === null || lacksGracefulStop(scenario)) await environment.evictMembers()
  else await restartApp(options, 'stop', context)
  return null
}

function findSkipReason(options: InjectorOptions): string | null {
  const feed = feedOf(options)
  const { readBack } = findTopicRoles(options.history)

  if (feed.isFinite) return 'the input is a fixed list of records'
  if (feed.keys === 'repeated') return 'the keys of the input would move to other partitions'
  if ([...readBack].some((topic) => topic !== feed.topic)) {
    return 'the application reads other topics, which may need the same number of partitions'
  }
  return keepsPartitions(options)
    ? 'each output is in the partition of its input, which the output topic would lack'
    : null
}

function keepsPartitions({ outputs, history: { contents } }: InjectorOptions): boolean {
  return outputs.targets.some((target, index) => {
    const byId = target.groupOutputs(contents.outputs[index] ?? [])
    const matches = contents.inputs.flatMap((input) =>
      (byId.get(target.inputId(input) ?? '') ?? []).map(
        ({ partition }) => partition === input.partition,
      ),
    )
    return matches.length > 0 && matches.every(Boolean)
  })
}
