import type { Consumer } from 'kafkajs'
import { defineScenario, type Hook, type RunContext } from '../../chaos/index.ts'
import { until } from '../../../src/real/until.ts'
import { judgedBy } from '../lib/program-checks.ts'
import { CHECKS, FAILOVER_CHECKS, failoverFigures, type FailoverEvidence } from './mirror-checks.ts'
import { lagOf, OrderSite, SITE, TIMEOUT, TOPIC, TOPICS } from './order-site.ts'

const GROUP = 'billing'
/** Orders that retention deleted before mirroring began, so that the clusters' offsets differ. */
const EXPIRED = 30
const CHECKPOINTED = 120
const BACKLOG = 90
const PROCESSED_DURING_CUT = 20
const SENT_DURING_CUT = 45

interface State {
  readonly primary: OrderSite
  readonly backup: OrderSite
  readonly processedOnPrimary: string[]
  consumer?: Consumer
  /** The consumer on the primary pauses when it has processed this many orders. */
  limit: number
  lag: number
  evidence?: FailoverEvidence
}

/** The primary is killed while the group is ahead of its checkpoint, but behind the mirror. */
export default defineScenario({
  alias: 'backup',
  cluster: SITE,
  clusters: { primary: { ...SITE, topics: TOPICS } },
  links: [{ flows: ['primary->backup'], topics: [TOPIC], groups: [GROUP] }],
  setup: async (_, run): Promise<State> => {
    const [primary, backup] = [new OrderSite(run, 'primary'), new OrderSite(run, 'backup')]
    await primary.send(EXPIRED)
    await primary.expireOrders()
    primary.orders.length = 0
    return { primary, backup, processedOnPrimary: [], limit: CHECKPOINTED, lag: 0 }
  },
  ready: (_, run) => buildBacklog(run),
  faults: [
    { name: 'The link is cut', fault: (_, run) => processDuringCut(run) },
    {
      name: 'Cluster primary and its application are killed',
      fault: async (_, { state: { primary } }) => {
        primary.app.kill()
        await Promise.all(primary.k.brokers.map((broker) => broker.kill()))
      },
    },
  ],
  settle: failOver('translated'),
  ...judgedBy(FAILOVER_CHECKS, failoverFigures),
  teardown: (_, { state }) => {
    for (const { app } of [state.primary, state.backup]) app.kill()
  },
  negativeControls: [
    {
      name: 'untranslated offsets',
      description: "The group's offsets on the primary are committed unchanged on the backup.",
      change: { settle: failOver('untranslated') },
      mustFail: [CHECKS.noSkip],
    },
    {
      name: 'no offsets',
      description: 'The group starts on the backup without offsets, at the beginning of the topic.',
      change: { settle: failOver('none') },
      mustFail: [CHECKS.boundedReplay],
    },
  ],
})

async function buildBacklog({ state, link, log }: RunContext<State>): Promise<void> {
  const { primary, processedOnPrimary: processed } = state
  log(`MirrorMaker mirrors ${TOPIC} on primary to ${link().remoteTopic(TOPIC)} on backup`)
  const { consumer } = await primary.app.consumer({
    group: GROUP,
    topic: TOPIC,
    onRecord: async ({ value }, own) => {
      if (processed.push(String(value)) >= state.limit) own.pause([{ topic: TOPIC }])
    },
  })
  state.consumer = consumer
  await primary.send(CHECKPOINTED)
  await primary.k.until.lag(GROUP, 0, TIMEOUT)
  await link().caughtUp(TIMEOUT)
  log(`Group ${GROUP} processed ${processed.length} orders, and its offsets are checkpointed`)
  await primary.send(BACKLOG)
  await link().caughtUp(TIMEOUT)
  log(`The group falls behind; ${BACKLOG} more orders were mirrored`)
}

async function processDuringCut({ state, link, log }: RunContext<State>): Promise<void> {
  const { primary, processedOnPrimary: processed } = state
  link().cut()
  state.limit += PROCESSED_DURING_CUT
  state.consumer?.resume([{ topic: TOPIC }])
  await until(
    { what: 'the group to process more orders', ...TIMEOUT },
    () => processed.length >= state.limit,
  )
  await primary.send(SENT_DURING_CUT)
  state.lag = await lagOf(link())
  log(`The group has processed ${processed.length} orders, and the replication lag is ${state.lag}`)
}

/** Moves the group to the backup. Only `translated` offsets are correct. */
function failOver(startOffsets: 'translated' | 'untranslated' | 'none'): Hook<State> {
  return async (_, { state, link, log }) => {
    const { primary, backup, lag, processedOnPrimary } = state
    const topic = link().remoteTopic(TOPIC)
    const checkpoints = await link().translateOffsets(GROUP)
    for (const { partition, upstreamOffset, offset } of checkpoints) {
      log(
        `The checkpoint of partition ${partition} translates offset ${upstreamOffset} to ${offset}`,
      )
    }
    if (startOffsets === 'translated') await link().moveGroup(GROUP)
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
    log(`Group ${GROUP} resumed on backup and processed ${processedOnBackup.length} orders`)
    const remote = await backup.readRemote(primary, topic)
    state.evidence = { remote, lag, checkpoints, processedOnPrimary, processedOnBackup }
  }
}
