import { join } from 'node:path'
import { createProgress, type Progress } from '../../../campaigns/campaign/progress.ts'
import type { RunViewer } from '../../../fixture/dashboard/replay/run-viewer.ts'
import { removeDirectory, temporaryDirectory } from '../../../fixture/node/data-directory.ts'
import { createClient, type Client } from '../../../src/client/index.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import type { Check } from '../checks.ts'
import type { ScenarioResult } from '../scenario.ts'
import type { LiveTimeline } from '../live-timeline.ts'
import { until } from '../../../src/real/until.ts'
import { CopyProcess } from './copy-process.ts'
import { killInTurn, type Kills } from './kill-cycle.ts'
import { readNumbers, writeNumbers, type NumbersFound } from './numbered-topic.ts'
import { realPorts } from '../../../launch/real-ports.ts'

const FROM = 'numbers'
const INTO = 'copies'
const PARTITIONS = 4
const COPIERS = 2
const BROKERS = 3
const LIMIT_MS = 3_600_000

/**
 * Copies `count` records exactly once between two topics on a real cluster, while copiers, leaders
 * and coordinators are repeatedly killed.
 */
export async function transfer(
  story: LiveTimeline,
  count: number,
  viewer?: RunViewer,
): Promise<ScenarioResult> {
  story.feed = viewer?.begin(`exactly-once-transfer (${count} records)`).feed ?? null
  const directory = temporaryDirectory()
  const copiers: CopyProcess[] = []
  try {
    await using cluster = await startCluster({
      brokers: BROKERS,
      isolation: 'process',
      dataDir: join(directory, 'data'),
      properties: {
        'transaction.state.log.num.partitions': 3,
        'offsets.topic.num.partitions': 3,
        'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1000,
      },
    })
    await using _watch = await viewer?.watchCluster(cluster, story)
    story.log(`Started ${BROKERS} broker processes with logs on disk`)
    const client = createClient({
      bootstrapServers: cluster.bootstrapServers,
      ports: realPorts(),
    })
    try {
      return await new Transfer(story, cluster, client, count, copiers).run()
    } finally {
      for (const copier of copiers) await copier.stop()
      await client.close()
    }
  } finally {
    removeDirectory(directory)
  }
}

class Transfer {
  readonly #story: LiveTimeline
  readonly #cluster: Cluster
  readonly #client: Client
  readonly #count: number
  readonly #copiers: CopyProcess[]

  constructor(
    story: LiveTimeline,
    cluster: Cluster,
    client: Client,
    count: number,
    copiers: CopyProcess[],
  ) {
    this.#story = story
    this.#cluster = cluster
    this.#client = client
    this.#count = count
    this.#copiers = copiers
  }

  async run(): Promise<ScenarioResult> {
    const admin = this.#client.admin()
    const configs = { 'min.insync.replicas': '2' }
    await admin.createTopics(
      [FROM, INTO].map((name) => ({
        name,
        partitions: PARTITIONS,
        replicationFactor: BROKERS,
        configs,
      })),
    )
    await this.#withProgress('written', (progress) =>
      writeNumbers({ ...this.#numbers(FROM), onProgress: (done) => progress.show(done, '') }),
    )
    this.#story.log(`Wrote ${this.#count} numbered records to topic ${FROM}`)
    const fromMs = this.#story.nowMs()
    const kills = await this.#copy()
    const tookMs = this.#story.nowMs() - fromMs
    this.#story.log(`All offsets are committed; reading topic ${INTO}`)
    const found = await this.#withProgress('read back', (progress) =>
      readNumbers({ ...this.#numbers(INTO), onProgress: (done) => progress.show(done, '') }),
    )
    return resultOf(this.#count, found, kills, tookMs)
  }

  async #copy(): Promise<Kills> {
    for (let index = 0; index < COPIERS; index += 1) {
      const partitions = Array.from({ length: PARTITIONS }, (_, partition) => partition)
      const task = {
        bootstrapServers: this.#cluster.bootstrapServers,
        transactionalId: `copier-${index}`,
        partitions: partitions.filter((partition) => partition % COPIERS === index),
        from: FROM,
        into: INTO,
      }
      const copier = new CopyProcess(task, (why) => {
        this.#story.log(`${task.transactionalId} exited and is restarting: ${why}`)
      })
      this.#copiers.push(copier)
    }
    return this.#withProgress('copied', async (progress) => {
      let copied = 0
      const isOver = (): boolean => copied >= this.#count
      const killing = killInTurn({
        cluster: this.#cluster,
        client: this.#client,
        story: this.#story,
        copiers: this.#copiers,
        into: INTO,
        isOver,
      })
      const watching = until(
        { what: 'all records to be copied', timeoutMs: LIMIT_MS, everyMs: 200 },
        async () => {
          copied = Math.max(copied, await this.#committed())
          progress.show(
            copied,
            `${this.#copiers.reduce((sum, { starts }) => sum + starts, 0)} copier starts`,
          )
          return isOver()
        },
      )
      const [kills] = await Promise.all([killing, watching])
      return kills
    })
  }

  /** Counts the input records whose offsets are committed, or 0 while they cannot be fetched. */
  async #committed(): Promise<number> {
    let sum = 0
    for (const { task } of this.#copiers) {
      const offsets = await this.#client
        .admin()
        .groups.offsets(task.transactionalId)
        .catch(() => new Map<string, { readonly offset: number }>())
      for (const { offset } of offsets.values()) sum += offset
    }
    return sum
  }

  #numbers(name: string) {
    return { client: this.#client, name, partitions: PARTITIONS, count: this.#count }
  }

  async #withProgress<T>(what: string, work: (progress: Progress) => Promise<T>): Promise<T> {
    const progress = createProgress(this.#count, `records ${what}`)
    this.#story.through(progress)
    try {
      return await work(progress)
    } finally {
      progress.end()
      this.#story.through(null)
    }
  }
}

function resultOf(
  count: number,
  found: NumbersFound,
  kills: Kills,
  tookMs: number,
): ScenarioResult {
  const { records, missing, twice, outOfOrder } = found
  const checks: Check[] = [
    {
      name: 'nothing was lost',
      passed: missing === 0,
      detail: `${missing} of ${count} are missing`,
    },
    { name: 'nothing was copied twice', passed: twice === 0, detail: `${twice} duplicates` },
    {
      name: 'the order is kept',
      passed: outOfOrder === 0,
      detail: `${outOfOrder} are out of order`,
    },
  ]
  const killed = Object.values(kills).reduce((sum, each) => sum + each, 0)
  checks.push({
    name: 'there were kills',
    passed: killed > 0,
    detail: `${killed} processes killed`,
  })
  return {
    checks,
    figures: {
      records,
      lost: missing,
      duplicates: twice,
      'copied in': `${(tookMs / 1000).toFixed(1)} s`,
      'records a second': Math.round((count * 1000) / tookMs),
      ...Object.fromEntries(Object.entries(kills).map(([who, times]) => [`${who} killed`, times])),
    },
  }
}
