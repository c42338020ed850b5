// Adds, removes and kills voters of both implementations in one quorum, under load. The tests are
// the consecutive steps of one run.
import { setInterval } from 'node:timers/promises'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { hasErrorCode } from '../../../src/base/errors.ts'
import { ZERO_UUID } from '../../../src/base/uuid.ts'
import { findKafka } from '../find-kafka.ts'
import { BackgroundLoad, LOAD_PLAN } from './background-load.ts'
import {
  BROKER_IDS,
  CONTROLLER_ID,
  MixedCluster,
  TIMEOUT_MS,
  type Implementation,
  type QuorumLayout,
} from './mixed-cluster.ts'

const OURS: Implementation = 'Kafkette'
const APACHE: Implementation = 'Apache Kafka'
const [FIRST, SECOND, THIRD, FOURTH] = [CONTROLLER_ID, 101, 102, 103]
const AUTO_JOIN = { 'controller.quorum.auto.join.enable': 'true' }
const QUOTA = new Map([['producer_byte_rate', 1e9]])
const QUOTA_EVERY_MS = 100
const STEP_MS = 4 * TIMEOUT_MS

const kafka = await findKafka()

let cluster: MixedCluster

async function create(layout: QuorumLayout) {
  cluster = await MixedCluster.create(kafka!, layout)
}

async function voterIds() {
  return (await cluster.admin.quorum.describe()).voters.map(({ id }) => id).sort((a, b) => a - b)
}

async function leaderId() {
  return (await cluster.admin.quorum.describe()).leaderId
}

/** Waits until the node's current disk is among the voters or observers, and has caught up. */
async function untilListed(id: number, list: 'voters' | 'observers') {
  const { highWatermark } = await cluster.admin.quorum.describe()
  await cluster.until(`node ${id} to be among the ${list}`, async () => {
    const quorum = await cluster.admin.quorum.describe()
    const directories = new Set([cluster.directoryIdOf(id), ZERO_UUID])
    const own = quorum[list].find((it) => it.id === id && directories.has(it.directoryId))
    return (own !== undefined && own.logEndOffset >= highWatermark) || JSON.stringify(quorum)
  })
}

/** A request that timed out may have been applied, and its retry then gets this error. */
function ignoring(code: string) {
  return (error: unknown) => {
    if (!hasErrorCode(error, code)) throw error
  }
}

async function add(id: number) {
  await untilListed(id, 'observers')
  await cluster.admin.quorum
    .addVoter(id, cluster.directoryIdOf(id), [cluster.endpointOf(id)])
    .catch(ignoring('DUPLICATE_VOTER'))
  await untilListed(id, 'voters')
}

async function remove(id: number, directoryId = cluster.directoryIdOf(id)) {
  await cluster.admin.quorum.removeVoter(id, directoryId).catch(ignoring('VOTER_NOT_FOUND'))
  expect(await voterIds()).not.toContain(id)
}

async function restart(id: number, implementation = cluster.implementationOf(id)) {
  await cluster.stop(id, 'SIGKILL')
  await cluster.start(id, implementation)
  await untilListed(id, 'voters')
}

/** Kills leaders until one of this implementation is elected. */
async function electLeaderOf(implementation: Implementation) {
  for (let id = await leaderId(); cluster.implementationOf(id) !== implementation;) {
    await restart(id)
    id = await leaderId()
  }
  return leaderId()
}

/** Sets one client quota after another, and remembers those that were committed. */
class MetadataLoad {
  readonly committed: string[] = []
  #isRunning = true
  readonly #ended = this.#run()

  async untilProgress() {
    const count = this.committed.length
    await cluster.until('a metadata commit', () => this.committed.length > count)
  }

  async stop() {
    this.#isRunning = false
    await this.#ended
  }

  async #run() {
    for await (const _ of setInterval(QUOTA_EVERY_MS)) {
      if (!this.#isRunning) return

      const name = `client-${this.committed.length}`
      await cluster.admin.quotas.alter(new Map([['client-id', name]]), QUOTA)
      this.committed.push(name)
    }
  }
}

describe.skipIf(kafka === null)('a quorum that starts with one voter', () => {
  let load: BackgroundLoad
  let metadata: MetadataLoad
  let hasFailed = false

  beforeAll(async () => {
    await create({ controllers: [FIRST, SECOND, THIRD, FOURTH], isDynamic: true })
    await cluster.start(FIRST, OURS, { format: ['--standalone'] })
    await Promise.all(BROKER_IDS.map((id) => cluster.start(id, id === 2 ? APACHE : OURS)))
    await cluster.admin.createTopics(LOAD_PLAN.topics)

    load = new BackgroundLoad(cluster)
    load.start()
    metadata = new MetadataLoad()
    await load.untilProgress()
  }, STEP_MS)

  afterAll(async () => {
    load?.close()
    void metadata?.stop().catch(() => {})
    await cluster?.close()
  })

  beforeEach(({ skip, onTestFailed }) => {
    skip(hasFailed, 'an earlier step failed')
    onTestFailed(() => void (hasFailed = true))
    return metadata.untilProgress()
  }, STEP_MS)

  it('gets voters of both kinds from our leader', { timeout: STEP_MS }, async () => {
    await Promise.all([cluster.start(SECOND, APACHE), cluster.start(THIRD, OURS)])
    await add(SECOND)
    await add(THIRD)
    expect(await voterIds()).toEqual([FIRST, SECOND, THIRD])
  })

  it("lets Apache's controller join by itself", { timeout: STEP_MS }, async () => {
    await cluster.start(FOURTH, APACHE, { properties: AUTO_JOIN })
    await untilListed(FOURTH, 'voters')
    await restart(FOURTH)
    expect(await voterIds()).toEqual([FIRST, SECOND, THIRD, FOURTH])
  })

  describe.each([OURS, APACHE])('under a leader of %s', (implementation) => {
    it.each([OURS, APACHE])(
      'replaces the disk of a voter of %s',
      { timeout: STEP_MS },
      async (kind) => {
        const leader = await electLeaderOf(implementation)
        const id = (await voterIds()).find(
          (it) => it !== leader && cluster.implementationOf(it) === kind,
        )!
        const former = cluster.directoryIdOf(id)

        await cluster.stop(id, 'SIGKILL')
        cluster.wipe(id)
        await cluster.start(id, kind)
        await remove(id, former)
        await add(id)
        expect(cluster.directoryIdOf(id)).not.toBe(former)
      },
    )

    it('removes that leader, and adds it again', { timeout: STEP_MS }, async () => {
      const leader = await electLeaderOf(implementation)
      await remove(leader)
      await cluster.until('another leader', async () => (await leaderId()) !== leader)
      await load.untilProgress()

      await add(leader)
      expect(await voterIds()).toHaveLength(4)
    })
  })

  it("lets our controller with a new disk join Apache's leader", { timeout: STEP_MS }, async () => {
    await electLeaderOf(APACHE)
    await cluster.stop(THIRD, 'SIGKILL')
    cluster.wipe(THIRD)
    await cluster.start(THIRD, OURS, { properties: AUTO_JOIN })
    await untilListed(THIRD, 'voters')
    expect(await voterIds()).toHaveLength(4)
  })

  it(
    "restarts on each other's directories after all are killed",
    { timeout: STEP_MS },
    async () => {
      const ids = await voterIds()
      const others = ids.map((id) => (cluster.implementationOf(id) === OURS ? APACHE : OURS))
      await Promise.all(ids.map((id) => cluster.stop(id, 'SIGKILL')))
      await Promise.all(ids.map((id, index) => cluster.start(id, others[index]!)))

      for (const id of ids) await untilListed(id, 'voters')
      await load.untilProgress()
      expect(await voterIds()).toEqual(ids)
    },
  )

  it('has lost no committed metadata or record', { timeout: STEP_MS }, async () => {
    await metadata.stop()
    const outcomes = await load.finish()
    expect(outcomes.flatMap(({ violations }) => violations)).toEqual([])

    await cluster.until('every committed quota', async () => {
      const quotas = await cluster.admin.quotas.describe([{ type: 'client-id', name: undefined }])
      const names = new Set(quotas.map(({ entity }) => entity.get('client-id')))
      const missing = metadata.committed.filter((name) => !names.has(name))
      return missing.length === 0 || `missing: ${missing.join(', ')}`
    })
  })
})

describe.skipIf(kafka === null).each([OURS, APACHE])(
  'a static quorum led by %s',
  (implementation) => {
    afterAll(() => cluster?.close())

    it(
      'is upgraded to kraft.version 1, and then changes its voters',
      { timeout: STEP_MS },
      async () => {
        await create({ controllers: [FIRST, SECOND, THIRD], isDynamic: false })
        const other = implementation === OURS ? APACHE : OURS
        await Promise.all([FIRST, SECOND].map((id) => cluster.start(id, implementation)))
        await cluster.start(1, OURS)
        await cluster.start(THIRD, other)
        await untilListed(THIRD, 'voters')
        await electLeaderOf(implementation)

        // The leader rejects this until each voter has registered and described itself.
        await cluster.until('the upgrade', () =>
          cluster.admin.features.update([{ name: 'kraft.version', level: 1 }], 'upgrade').then(
            () => true,
            (error: Error) => error.message,
          ),
        )

        await remove(THIRD)
        await add(THIRD)
        const { voters } = await cluster.admin.quorum.describe()
        expect(voters.map(({ directoryId }) => directoryId).sort()).toEqual(
          [FIRST, SECOND, THIRD].map((id) => cluster.directoryIdOf(id)).sort(),
        )
      },
    )
  },
)
