import {
  defineScenario,
  type CustomFault,
  type RunContext,
  type Scenario,
} from '../../chaos/index.ts'
import type { ClusterLink, LinkOptions, MirrorWorker } from '../../../fixture/index.ts'
import { until } from '../../../src/real/until.ts'
import { judgedBy } from '../lib/program-checks.ts'
import { CHECKS, WORKER_LOSS_CHECKS, workerLossFigures } from './mirror-checks.ts'
import type { InterruptedFlow, InterruptedFlows } from './mirror-checks.ts'
import { OrderSite, SITE, TIMEOUT, TOPIC, TOPICS } from './order-site.ts'

const SOURCE_CONNECTOR = 'MirrorSourceConnector'
const OFFSETS_TOPIC = 'mm2-offsets.primary.internal'
/** Mirrored between an offset commit and the kill, and again after the takeover. */
const MORE_RECORDS = 30

/** The targets of the two links. */
const TARGETS = ['backup', 'archive'] as const

type Target = (typeof TARGETS)[number]

interface State {
  readonly primary: OrderSite
  evidence?: InterruptedFlows
}

interface Flow {
  readonly target: OrderSite
  readonly link: ClusterLink
}

/** Mirrors the same orders to two clusters, so that one run compares the two guarantees. */
export default defineScenario({
  alias: 'backup',
  cluster: SITE,
  clusters: { primary: { ...SITE, topics: TOPICS }, archive: SITE },
  setup: (_, run): State => ({ primary: new OrderSite(run, 'primary') }),
  app: ({ signal }, { state }) => state.primary.sendUntil(() => signal.aborted),
  ...linksAndFaults({ exactlyOnce: true }),
  settle: async (_, run) => {
    const { state, log } = run
    const [backup, archive] = [flowTo(run, 'backup'), flowTo(run, 'archive')]
    await Promise.all([backup.link.caughtUp(TIMEOUT), archive.link.caughtUp(TIMEOUT)])
    log(`Both flows have caught up with ${state.primary.orders.length} orders`)
    state.evidence = [await inspect(state.primary, backup), await inspect(state.primary, archive)]
  },
  ...judgedBy(WORKER_LOSS_CHECKS, workerLossFigures),
  teardown: (_, { state }) => state.primary.app.kill(),
  negativeControls: [
    {
      name: 'exactly-once disabled',
      description: 'Both flows commit their source offsets periodically, outside a transaction.',
      change: linksAndFaults({ exactlyOnce: false }),
      mustFail: [CHECKS.noDuplicates],
    },
  ],
})

/** The flow to the backup is always at-least-once. */
function linksAndFaults(archive: {
  readonly exactlyOnce: boolean
}): Pick<Scenario, 'links' | 'faults'> {
  const isExactlyOnce = (target: Target): boolean => target === 'archive' && archive.exactlyOnce
  return {
    links: TARGETS.map((target) => linkTo(target, isExactlyOnce(target))),
    faults: TARGETS.map((target) => loseWorker(target, isExactlyOnce(target))),
  }
}

function linkTo(target: Target, exactlyOnce: boolean): LinkOptions {
  const properties = {
    'tasks.max': 1,
    [`${target}.session.timeout.ms`]: 1500,
    [`${target}.heartbeat.interval.ms`]: 150,
  }
  return { flows: [`primary->${target}`], topics: [TOPIC], workers: 2, exactlyOnce, properties }
}

function flowTo(run: RunContext, target: Target): Flow {
  return { target: new OrderSite(run, target), link: run.link(TARGETS.indexOf(target)) }
}

/** Kills the worker of the source task between two offset commits, and waits for the takeover. */
function loseWorker(target: Target, isExactlyOnce: boolean): CustomFault {
  const guarantee = isExactlyOnce ? 'exactly-once' : 'at-least-once'
  return {
    name: `The ${guarantee} flow to ${target} is about to lose one of its two workers`,
    at: 0,
    fault: async (_, run) => {
      const flow = flowTo(run, target)
      await flow.target.k.read(OFFSETS_TOPIC, {
        until: ({ key }) => key?.includes(TOPIC) === true,
        ...TIMEOUT,
      })
      await mirrorMore(flow)
      const victim = await sourceWorker(flow.link)
      if (isExactlyOnce) await stallCommit(flow.target)
      await victim.kill()
      run.log(`Flow to ${target}: worker ${victim.number}, which runs the source task, is killed`)
      const survivor = await sourceWorker(flow.link)
      run.log(`Flow to ${target}: worker ${survivor.number} took over the source task`)
      await mirrorMore(flow)
    },
  }
}

/** Drops the source task's next EndTxn request, so that its worker dies with an open transaction. */
async function stallCommit({ k }: OrderSite): Promise<void> {
  // The other worker's tasks commit too, and an open transaction of theirs would block the takeover.
  const clientId = `connector-producer-${SOURCE_CONNECTOR}-0`
  const fault = k.fault({ api: 'EndTxn', clientId, silence: true })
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
