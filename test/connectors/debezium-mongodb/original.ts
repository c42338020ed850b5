// Compares Kafkette's results with those of Debezium. The Java worker runs only if the recording is
// stale. A recording cannot contain the server's times and positions, so only a live run checks them.
import { expect } from 'vitest'
import type { Cluster } from '../../../fixture/index.ts'
import { digest, Recording, type Responses } from '../../../tools/recording.ts'
import { Side, WorkerPair } from '../support/java-debezium.ts'

const VARYING_NAME =
  /^(?:ts_[mun]s|(?:__)?(?:wallTime|ord)|sec|txnNumber|resume_token|__debezium.context.runId)$/
/** A part of a session ID, which is also in transaction IDs. */
const VARYING_TEXT = '"uid": {"$binary"'

const recording = new Recording<readonly string[]>({
  name: 'debezium-mongodb',
  release: 'Debezium 3.6.1',
  command: 'npm run test:connectors -- debezium-mongodb',
  sources: ['test/connectors/debezium-mongodb/{database,java-comparison,original}.ts'],
})

export class Original {
  /** Kafkette's worker, and the Java worker if it runs. */
  readonly sides: readonly Side[]
  readonly #workers: WorkerPair | null
  readonly #digests: Record<string, readonly string[]>

  private constructor(
    k: Cluster,
    workers: WorkerPair | null,
    recorded: Responses<readonly string[]>,
  ) {
    const ours = new Side('ours', k, k.connect.url)
    this.sides = workers === null ? [ours] : [ours, workers.java]
    this.#workers = workers
    this.#digests = { ...recorded }
  }

  static async start(k: Cluster): Promise<Original> {
    const recorded = recording.load()
    const workers = recorded === null ? await WorkerPair.start('debezium-mongodb') : null
    return new Original(k, workers, recorded ?? {})
  }

  /** Returns Kafkette's results. In a live run, `compare` lists their differences from Java's. */
  async expectSame<T>(
    name: string,
    observe: (side: Side) => Promise<T[]>,
    compare = (java: T[], ours: T[]): void => expect(ours).toEqual(java),
  ): Promise<T[]> {
    const [ours = [], java] = await Promise.all(this.sides.map(observe))
    if (java !== undefined) {
      compare(java, ours)
      this.#digests[name] = java.map(stableDigest)
    }
    expect(
      ours.map(stableDigest),
      `${name} (KAFKETTE_RECORD=1 shows the fields that differ)`,
    ).toEqual(this.#digests[name])
    return ours
  }

  /** Saves the recording of a live run in which every case passed. */
  async stop(isComplete: boolean): Promise<void> {
    await this.#workers?.stop()
    if (this.#workers !== null && isComplete) recording.save(this.#digests)
  }
}

function stableDigest(result: unknown): string {
  const text = JSON.stringify(result, (name, value: unknown) => {
    if (typeof value === 'string' && value.includes(VARYING_TEXT)) return 'a session'
    if (VARYING_NAME.test(name) && value !== null && value !== -1) return 'varies'
    return typeof value === 'bigint' ? `${value}n` : value
  })
  return digest(JSON.parse(text))
}
