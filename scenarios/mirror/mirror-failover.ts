import { linkClusters, type ClusterLink } from '../../fixture/index.ts'
import type { LiveTimeline } from '../lib/live-timeline.ts'
import type { Play } from '../lib/scenario.ts'
import { until } from '../../src/real/until.ts'
import { judgeFailover } from './mirror-checks.ts'
import { lagOf, OrderSite, TIMEOUT, TOPIC } from './order-site.ts'

const GROUP = 'billing'
/** Orders that retention deleted before mirroring began, so that the clusters' offsets differ. */
const EXPIRED = 30
const CHECKPOINTED = 120
const BACKLOG = 90
const PROCESSED_DURING_CUT = 20
const SENT_DURING_CUT = 45

/** The offsets that the group starts with on the backup. Only `translated` is correct. */
type StartOffsets = 'translated' | 'untranslated' | 'none'

export function playFailover(startOffsets: StartOffsets = 'translated'): Play {
  return async (story, viewer) => {
    story.feed = viewer?.begin('mirror-failover').feed ?? null
    await using primary = await OrderSite.start('primary')
    await using backup = await OrderSite.start('backup', { isStandby: true })
    await using _watch = await viewer?.watchCluster(backup.k, story)
    await primary.send(EXPIRED)
    await primary.expireOrders()
    primary.orders.length = 0
    await using link = await linkClusters(
      { primary: primary.k, backup: backup.k },
      { topics: [TOPIC], groups: [GROUP] },
    )
    const topic = link.remoteTopic(TOPIC)
    story.log(`MirrorMaker mirrors ${TOPIC} on primary to ${topic} on backup`)
    const { processedOnPrimary, lag } = await losePrimary(primary, link, story)

    const checkpoints = await link.translateOffsets(GROUP)
    for (const { partition, upstreamOffset, offset } of checkpoints) {
      story.log(
        `The checkpoint of partition ${partition} translates offset ${upstreamOffset} to ${offset}`,
      )
    }
    if (startOffsets === 'translated') await link.moveGroup(GROUP)
    if (startOffsets === 'untranslated') {
      const offsets = checkpoints.map(({ partition, upstreamOffset }) => ({
        topic,
        partition,
        offset: upstreamOffset,
      }))
      await backup.k.admin.groups.alterOffsets(GROUP, offsets)
    }
    const processedOnBackup: string[] = []
    await backup.app.consumer({
      group: GROUP,
      topic,
      onRecord: async ({ value }) => void processedOnBackup.push(String(value)),
    })
    await backup.k.until.lag(GROUP, 0, TIMEOUT)
    story.log(`Group ${GROUP} resumed on backup and processed ${processedOnBackup.length} orders`)
    const remote = await backup.readRemote(primary, topic)
    return judgeFailover({ remote, lag, checkpoints, processedOnPrimary, processedOnBackup })
  }
}

/** Kills the primary while the group is ahead of its checkpoint, but behind the mirror. */
async function losePrimary(
  primary: OrderSite,
  link: ClusterLink,
  story: LiveTimeline,
): Promise<{ readonly processedOnPrimary: readonly string[]; readonly lag: number }> {
  const processed: string[] = []
  const topics = [{ topic: TOPIC }]
  let limit = CHECKPOINTED
  const { consumer } = await primary.app.consumer({
    group: GROUP,
    topic: TOPIC,
    onRecord: async ({ value }, own) => {
      if (processed.push(String(value)) >= limit) own.pause(topics)
    },
  })
  await primary.send(CHECKPOINTED)
  await primary.k.until.lag(GROUP, 0, TIMEOUT)
  await link.caughtUp(TIMEOUT)
  story.log(`Group ${GROUP} processed ${processed.length} orders, and its offsets are checkpointed`)
  await primary.send(BACKLOG)
  await link.caughtUp(TIMEOUT)
  story.log(`The group falls behind; ${BACKLOG} more orders were mirrored`)

  link.cut()
  story.log('The link is cut', 'fault')
  limit += PROCESSED_DURING_CUT
  consumer.resume(topics)
  await until(
    { what: 'the group to process more orders', ...TIMEOUT },
    () => processed.length >= limit,
  )
  await primary.send(SENT_DURING_CUT)
  const lag = await lagOf(link)
  story.log(`The group has processed ${processed.length} orders, and the replication lag is ${lag}`)

  primary.app.kill()
  await Promise.all(primary.k.brokers.map((broker) => broker.kill()))
  story.log('Cluster primary and its application are killed', 'fault')
  return { processedOnPrimary: processed, lag }
}
