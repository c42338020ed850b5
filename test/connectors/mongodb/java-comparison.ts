import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Cluster } from '../../../fixture/index.ts'
import { Recording, type Responses } from '../../../tools/recording.ts'
import type { Setup } from './mongo-setup.ts'

interface Comparison {
  readonly kind: 'source' | 'sink' | 'invalidation'
  /** A case whose name starts with `strict` runs in strict mode. */
  readonly names: readonly string[]
  /** Runs a case on the worker of a cluster, and returns JSON data. */
  run(k: Cluster, name: string): Promise<unknown>
  /** Matches the parts of a result's strings that are equal on both sides only within one run. */
  readonly varying?: RegExp
}

/** Compares with a recording of the Java connector. If that is stale, Java runs and renews it. */
export function compareWithJava(setup: () => Setup, comparison: Comparison): void {
  const { kind, names, varying } = comparison
  const files = ['mongo-setup', `${kind}-comparison`, ...(kind === 'sink' ? ['sink-records'] : [])]
  const recording = new Recording<unknown>({
    name: `mongodb-${kind}`,
    command: 'npm run test:connectors -- mongodb/',
    sources: files.map((file) => `test/connectors/mongodb/${file}.ts`),
    release: 'mongo-kafka-connect 2.0.1 on MongoDB 8.3.7',
  })
  const live: Record<string, unknown> = {}
  let recorded: Responses<unknown> | null = null
  const normalize = (result: unknown): unknown =>
    JSON.parse(JSON.stringify(result), (_, value: unknown) =>
      typeof value === 'string' && varying !== undefined ? value.replace(varying, '?') : value,
    )

  beforeAll(() => {
    recorded = recording.load()
  })
  afterAll(() => {
    if (Object.keys(live).length === names.length) recording.save(live)
  })

  it.each(names)('has the same result as Java: %s', async (name) => {
    const ours = await comparison.run(name.startsWith('strict') ? setup().strict : setup().k, name)
    const java = recorded?.[name] ?? (await comparison.run(await setup().startJava(), name))
    if (recorded === null) live[name] = normalize(java)
    expect(recorded === null ? ours : normalize(ours)).toEqual(java)
  })
}
