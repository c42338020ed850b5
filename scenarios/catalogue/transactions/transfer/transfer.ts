import {
  defineScenario,
  type Cluster,
  type Figures,
  type RunContext,
} from '../../../chaos/index.ts'
import { realPorts } from '../../../../fixture/launch/real-ports.ts'
import { createClient, type Client } from '../../../../src/client/index.ts'
import { until } from '../../../../src/real/until.ts'
import { judgedBy, verify, type EvidenceChecks } from '../../lib/program-checks.ts'
import type { ProgramScenario } from '../../lib/scenario.ts'
import { CopyProcess } from './copy-process.ts'
import { killInTurn, type Kills } from './kill-cycle.ts'
import { readNumbers, writeNumbers } from './numbered-topic.ts'
import type { NumberedTopicOptions, NumbersFound } from './numbered-topic.ts'

const FROM = 'numbers'
const INTO = 'copies'
const PARTITIONS = 4
const COPIERS = 2
const LIMIT_MS = 3_600_000
const PROGRESS_EVERY_MS = 10_000

interface Copying {
  readonly kills: Partial<Kills>
  readonly tookMs: number
}

type Evidence = NumbersFound & Copying & { readonly count: number }

const CHECKS: EvidenceChecks<Evidence> = {
  'nothing was lost': ({ missing, count }) =>
    verify(missing === 0, `${missing} of ${count} are missing`),
  'nothing was copied twice': ({ duplicated, unexpected }) =>
    verify(duplicated + unexpected === 0, `${duplicated + unexpected} duplicates`),
  'the order is kept': ({ reordered }) => verify(reordered === 0, `${reordered} are out of order`),
  'there were kills': ({ kills }) => {
    const killed = Object.values(kills).reduce((sum, each) => sum + each, 0)
    return verify(killed > 0, `${killed} processes killed`)
  },
}

/**
 * Copies `count` records exactly once between two topics, while copiers, leaders and coordinators
 * are repeatedly killed.
 */
export function transfer(count: number): ProgramScenario {
  const scenario = defineScenario({
    cluster: {
      isolation: 'process',
      properties: {
        'transaction.state.log.num.partitions': 3,
        'offsets.topic.num.partitions': 3,
        'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1000,
      },
    },
    topics: { [FROM]: { partitions: PARTITIONS }, [INTO]: { partitions: PARTITIONS } },
    setup: (cluster, run) => new Transfer(cluster, run, count),
    app: (_, { state }) => state.written,
    ready: (_, { state }) => state.written,
    faults: [
      {
        name: 'The copiers start, and are killed in turn with leaders and coordinators',
        fault: (_, { state }) => state.copy(),
      },
    ],
    settle: (_, { state }) => state.readBack(),
    ...judgedBy(CHECKS, figuresOf),
    teardown: (_, { state }) => state.stop(),
    timeout: LIMIT_MS,
  })
  return {
    default: scenario,
    toJson: ({ checks, figures: { 'records per second': rate, ...others } = {} }) => ({
      checks,
      figures: { ...others, 'records a second': rate },
    }),
  }
}

class Transfer {
  /** Resolves when the input is complete. */
  readonly written: Promise<void>
  evidence?: Evidence
  readonly #cluster: Cluster
  readonly #run: RunContext
  readonly #count: number
  readonly #client: Client
  readonly #copiers: CopyProcess[] = []
  #copying: Copying = { kills: {}, tookMs: 0 }
  #progressMs = 0

  constructor(cluster: Cluster, run: RunContext, count: number) {
    this.#cluster = cluster
    this.#run = run
    this.#count = count
    this.#client = createClient({ bootstrapServers: cluster.bootstrapServers, ports: realPorts() })
    this.written = writeNumbers(this.#numbers(FROM, 'written'))
  }

  async copy(): Promise<void> {
    const [cluster, run, copiers] = [this.#cluster, this.#run, this.#copiers]
    const fromMs = run.nowMs()
    const partitions = Array.from({ length: PARTITIONS }, (_, partition) => partition)
    for (let index = 0; index < COPIERS; index += 1) {
      const task = {
        bootstrapServers: cluster.bootstrapServers,
        transactionalId: `copier-${index}`,
        partitions: partitions.filter((partition) => partition % COPIERS === index),
        from: FROM,
        into: INTO,
      }
      const onExit = (why: string): void =>
        run.log(`${task.transactionalId} exited and is restarting: ${why}`)
      copiers.push(new CopyProcess(task, onExit))
    }
    let copied = 0
    const isOver = (): boolean => copied >= this.#count
    const [kills] = await Promise.all([
      killInTurn({ cluster, run, copiers, into: INTO, isOver }),
      until({ what: 'all records to be copied', timeoutMs: LIMIT_MS, everyMs: 200 }, async () => {
        copied = Math.max(copied, await this.#committed())
        this.#showProgress(copied, 'copied')
        return isOver()
      }),
    ])
    this.#copying = { kills, tookMs: run.nowMs() - fromMs }
  }

  async readBack(): Promise<void> {
    const found = await readNumbers(this.#numbers(INTO, 'read back'))
    this.evidence = { ...found, ...this.#copying, count: this.#count }
  }

  async stop(): Promise<void> {
    for (const copier of this.#copiers) await copier.stop()
    await this.#client.close()
  }

  /** Counts the input records whose offsets are committed, or 0 while they cannot be fetched. */
  async #committed(): Promise<number> {
    let sum = 0
    for (const { task } of this.#copiers) {
      const offsets = await this.#cluster.admin.groups
        .offsets(task.transactionalId)
        .catch(() => new Map<string, { readonly offset: number }>())
      for (const { offset } of offsets.values()) sum += offset
    }
    return sum
  }

  #numbers(name: string, verb: string): NumberedTopicOptions {
    const onProgress = (done: number): void => this.#showProgress(done, verb)
    return { client: this.#client, name, partitions: PARTITIONS, count: this.#count, onProgress }
  }

  #showProgress(done: number, verb: string): void {
    const nowMs = this.#run.nowMs()
    if (done < this.#count && nowMs - this.#progressMs < PROGRESS_EVERY_MS) return
    this.#progressMs = nowMs
    this.#run.log(`${done} of ${this.#count} records ${verb}`)
  }
}

function figuresOf({ records, missing, duplicated, count, kills, tookMs }: Evidence): Figures {
  return {
    records,
    lost: missing,
    duplicates: duplicated,
    'copied in': `${(tookMs / 1000).toFixed(1)} s`,
    'records per second': Math.round((count * 1000) / tookMs),
    ...Object.fromEntries(Object.entries(kills).map(([who, times]) => [`${who} killed`, times])),
  }
}
