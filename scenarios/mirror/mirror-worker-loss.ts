import { linkClusters, type ClusterLink, type MirrorWorker } from '../../fixture/index.ts'
import type { LiveTimeline } from '../lib/live-timeline.ts'
import type { Play } from '../lib/scenario.ts'
import { until } from '../../src/real/until.ts'
import { judgeWorkerLoss, type InterruptedFlow } from './mirror-checks.ts'
import { OrderSite, TIMEOUT, TOPIC } from './order-site.ts'

const SOURCE_CONNECTOR = 'MirrorSourceConnector'
const OFFSETS_TOPIC = 'mm2-offsets.primary.internal'
/** Mirrored between an offset commit and the kill, and again after the takeover. */
const MORE_RECORDS = 30

interface Flow {
  readonly target: OrderSite
  readonly link: ClusterLink
  readonly isExactlyOnce: boolean
}

/** Mirrors the same orders to two clusters, so that one run compares the two guarantees. */
export function playWorkerLoss({ exactlyOnce = true } = {}): Play {
  return async (story, viewer) => {
    story.feed = viewer?.begin('mirror-worker-loss').feed ?? null
    await using primary = await OrderSite.start('primary')
    await using backup = await OrderSite.start('backup', { isStandby: true })
    await using archive = await OrderSite.start('archive', { isStandby: true })
    await using _watch = await viewer?.watchCluster(backup.k, story)
    await using toBackup = await linkTo(primary, backup, false)
    await using toArchive = await linkTo(primary, archive, exactlyOnce)
    story.log(`Two workers mirror ${TOPIC} to backup, and two others to archive`)
    story.log(`The flow to archive is ${exactlyOnce ? 'exactly-once' : 'at-least-once'}`)
    const plain = { target: backup, link: toBackup, isExactlyOnce: false }
    const transactional = { target: archive, link: toArchive, isExactlyOnce: exactlyOnce }
    await primary.sendDuring(() =>
      Promise.all([loseWorker(plain, story), loseWorker(transactional, story)]),
    )
    await Promise.all([toBackup.caughtUp(TIMEOUT), toArchive.caughtUp(TIMEOUT)])
    story.log(`Both flows have caught up with ${primary.orders.length} orders`)
    return judgeWorkerLoss(await inspect(primary, plain), await inspect(primary, transactional))
  }
}

function linkTo(primary: OrderSite, target: OrderSite, exactlyOnce: boolean): Promise<ClusterLink> {
  const properties = {
    'tasks.max': 1,
    [`${target.alias}.session.timeout.ms`]: 1500,
    [`${target.alias}.heartbeat.interval.ms`]: 150,
  }
  return linkClusters(
    { primary: primary.k, [target.alias]: target.k },
    { topics: [TOPIC], workers: 2, exactlyOnce, properties },
  )
}

/** Kills the worker of the source task between two offset commits, and waits for the takeover. */
async function loseWorker(flow: Flow, story: LiveTimeline): Promise<void> {
  const { target, link } = flow
  await target.k.read(OFFSETS_TOPIC, {
    until: ({ key }) => key?.includes(TOPIC) === true,
    ...TIMEOUT,
  })
  await mirrorMore(flow)
  const victim = await sourceWorker(link)
  if (flow.isExactlyOnce) await stallCommit(target)
  await victim.kill()
  story.log(
    `Flow to ${target.alias}: worker ${victim.number}, which runs the source task, is killed`,
    'fault',
  )
  const survivor = await sourceWorker(link)
  story.log(`Flow to ${target.alias}: worker ${survivor.number} took over the source task`)
  await mirrorMore(flow)
}

/** Drops the next EndTxn request, so that the worker dies with an open transaction. */
async function stallCommit({ k }: OrderSite): Promise<void> {
  const fault = k.fault({ api: 'EndTxn', silence: true })
  await until({ what: 'the source task to commit', ...TIMEOUT }, () => fault.hits > 0)
}

function sourceWorker(link: ClusterLink): Promise<MirrorWorker> {
  return until({ what: 'a worker to run the source task', ...TIMEOUT }, () => {
    const running = link.workers.filter(({ isRunning }) => isRunning)
    return (
      running.find((worker) =>
        worker.tasks().some(({ connector }) => connector === SOURCE_CONNECTOR),
      ) ?? null
    )
  })
}

async function mirrorMore({ target, link }: Flow): Promise<void> {
  const topic = link.remoteTopic(TOPIC)
  const { length } = await target.k.read(topic, TIMEOUT)
  await target.k.read(topic, { count: length + MORE_RECORDS, ...TIMEOUT })
}

async function inspect(primary: OrderSite, { target, link }: Flow): Promise<InterruptedFlow> {
  const topic = link.remoteTopic(TOPIC)
  const remote = await target.readRemote(primary, topic)
  const written = await target.k.read(topic, { isolation: 'read_uncommitted', ...TIMEOUT })
  const takenOver = (await sourceWorker(link))
    .metrics()
    .filter(({ group, name }) => group === SOURCE_CONNECTOR && name === 'record-count')
    .reduce((sum, { value }) => sum + Number(value), 0)
  return { remote, takenOver, aborted: written.length - remote.copies.length }
}
