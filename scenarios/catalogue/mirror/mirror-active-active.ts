import { defineScenario, type CustomFault } from '../../chaos/index.ts'
import type { ClusterLink, LinkOptions } from '../../../fixture/index.ts'
import { judgedBy } from '../lib/program-checks.ts'
import {
  ACTIVE_ACTIVE_CHECKS,
  activeActiveFigures,
  CHECKS,
  type ActiveSite,
} from './mirror-checks.ts'
import { lagOf, OrderSite, SITE, TIMEOUT, TOPIC, TOPICS } from './order-site.ts'

const GROUP = 'reports'
const ORDERS_PER_PHASE = 150
/** The local topic and its copies from any cluster. */
const ALL_ORDERS = new RegExp(`${TOPIC}$`)

const LINK: LinkOptions = {
  flows: ['east->west', 'west->east'],
  // The filter admits remote topics, so only cycle detection prevents a loop. It also ends a loop
  // after one round.
  topics: [`([a-z]+[._])?${TOPIC}`],
}

interface State {
  readonly east: OrderSite
  readonly west: OrderSite
  /** The lag of the flows into east and west at the end of the outage. */
  lags: readonly [number, number]
  evidence?: readonly ActiveSite[]
}

export default defineScenario({
  alias: 'east',
  cluster: SITE,
  topics: TOPICS,
  clusters: { west: { ...SITE, topics: TOPICS } },
  links: [LINK],
  setup: (_, run): State => ({
    east: new OrderSite(run, 'east'),
    west: new OrderSite(run, 'west'),
    lags: [0, 0],
  }),
  ready: async (_, { state, link, log }) => {
    await link().caughtUp(TIMEOUT)
    log(`Clusters east and west mirror ${TOPIC} to each other, and both receive orders`)
    await sendToBoth(state)
  },
  faults: [outage({ expiresOrders: false })],
  settle: async (_, { state, link, log }) => {
    const { east, west, lags } = state
    await sendToBoth(state)
    await link().caughtUp(TIMEOUT)
    log('Both flows have caught up')
    state.evidence = await Promise.all([
      inspect(link(), east, west, lags[0]),
      inspect(link(), west, east, lags[1]),
    ])
    for (const { alias, consumed } of state.evidence) {
      log(
        `A consumer of the local and remote topics on ${alias} received ${consumed.length} orders`,
      )
    }
  },
  ...judgedBy(ACTIVE_ACTIVE_CHECKS, activeActiveFigures),
  teardown: (_, { state }) => {
    for (const { app } of [state.east, state.west]) app.kill()
  },
  negativeControls: [
    {
      name: 'short retention',
      description: 'Retention deletes records during the outage, before they are mirrored.',
      change: { faults: [outage({ expiresOrders: true })] },
      mustFail: [CHECKS.noGap],
    },
    {
      name: 'different separators',
      description:
        "The flows use different separators, so neither recognizes the other's remote topics.",
      change: {
        links: [{ ...LINK, properties: { 'west->east.replication.policy.separator': '_' } }],
      },
      mustFail: [CHECKS.noLoop],
    },
  ],
})

function outage({ expiresOrders }: { readonly expiresOrders: boolean }): CustomFault<State> {
  return {
    name: 'The link is cut in both directions',
    for: 0,
    fault: async (_, { state, link, log }) => {
      link().cut()
      await sendToBoth(state)
      state.lags = await Promise.all([lagOf(link(), 'west->east'), lagOf(link(), 'east->west')])
      log(
        `Cluster east lacks ${state.lags[0]} orders of west, and west lacks ${state.lags[1]} of east`,
      )
      if (expiresOrders) await state.east.expireOrders()
      return () => {
        link().heal()
        log('The link is restored')
      }
    },
  }
}

function sendToBoth({ east, west }: State): Promise<unknown> {
  return Promise.all([east.send(ORDERS_PER_PHASE), west.send(ORDERS_PER_PHASE)])
}

async function inspect(
  link: ClusterLink,
  site: OrderSite,
  other: OrderSite,
  lag: number,
): Promise<ActiveSite> {
  const { alias, k, app } = site
  const consumed: string[] = []
  await app.consumer({
    group: `${GROUP}-${alias}`,
    topic: ALL_ORDERS,
    onRecord: async ({ value }) => void consumed.push(String(value)),
  })
  await k.until.lag(`${GROUP}-${alias}`, 0, TIMEOUT)
  const own = new Set(site.orders.map(({ value }) => value))
  const loopedTopics: string[] = []
  for (const { name } of await k.admin.listTopics()) {
    if (name === TOPIC || !ALL_ORDERS.test(name)) continue
    if ((await k.read(name)).some(({ value }) => own.has(String(value)))) loopedTopics.push(name)
  }
  const topic = link.remoteTopic(TOPIC, { flow: `${other.alias}->${alias}` })
  return { alias, remote: await site.readRemote(other, topic), lag, loopedTopics, consumed }
}
