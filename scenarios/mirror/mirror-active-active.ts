import { linkClusters, type ClusterLink } from '../../fixture/index.ts'
import type { Play } from '../lib/scenario.ts'
import { judgeActiveActive, type ActiveSite } from './mirror-checks.ts'
import { lagOf, OrderSite, TIMEOUT, TOPIC } from './order-site.ts'

const GROUP = 'reports'
const ORDERS_PER_PHASE = 150
/** The local topic and its copies from any cluster. */
const ALL_ORDERS = new RegExp(`${TOPIC}$`)

/** A deliberate mistake, for a negative control. */
type Defect = 'short-retention' | 'different-separators'

export function playActiveActive(defect?: Defect): Play {
  return async (story, viewer) => {
    story.feed = viewer?.begin('mirror-active-active').feed ?? null
    await using east = await OrderSite.start('east')
    await using west = await OrderSite.start('west')
    await using _watch = await viewer?.watchCluster(east.k, story)
    await using link = await linkClusters(
      { east: east.k, west: west.k },
      {
        flows: ['east->west', 'west->east'],
        // The filter admits remote topics, so only cycle detection prevents a loop. It also ends a
        // loop after one round.
        topics: [`([a-z]+[._])?${TOPIC}`],
        properties:
          defect === 'different-separators'
            ? { 'west->east.replication.policy.separator': '_' }
            : {},
      },
    )
    await link.caughtUp(TIMEOUT)
    story.log(`Clusters east and west mirror ${TOPIC} to each other, and both receive orders`)
    const sendToBoth = (): Promise<unknown> =>
      Promise.all([east.send(ORDERS_PER_PHASE), west.send(ORDERS_PER_PHASE)])
    await sendToBoth()

    link.cut()
    story.log('The link is cut in both directions', 'fault')
    await sendToBoth()
    const [eastLag, westLag] = await Promise.all([
      lagOf(link, 'west->east'),
      lagOf(link, 'east->west'),
    ])
    story.log(`Cluster east lacks ${eastLag} orders of west, and west lacks ${westLag} of east`)
    if (defect === 'short-retention') await east.expireOrders()

    link.heal()
    story.log('The link is restored')
    await sendToBoth()
    await link.caughtUp(TIMEOUT)
    story.log('Both flows have caught up')
    const sites = await Promise.all([
      inspect(link, east, west, eastLag),
      inspect(link, west, east, westLag),
    ])
    for (const { alias, consumed } of sites) {
      story.log(
        `A consumer of the local and remote topics on ${alias} received ${consumed.length} orders`,
      )
    }
    return judgeActiveActive(sites)
  }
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
