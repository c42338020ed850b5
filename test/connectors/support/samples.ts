// samples.json has connector configurations from public repositories. Their keys, modes and
// mistakes are unchanged; names, hosts and secrets have been replaced.
import { readFileSync } from 'node:fs'
import type { Cluster } from '../../../fixture/index.ts'

export type Sample = Readonly<Record<string, string>>

const SAMPLES = JSON.parse(
  readFileSync(new URL('../samples.json', import.meta.url), 'utf8'),
) as readonly Sample[]

export function samplesOf(className: string): readonly Sample[] {
  return SAMPLES.filter((sample) => sample['connector.class'] === className)
}

/** Changes only the addresses: Kafka's and the registry's to those of `k`, the rest to `port`. */
export function localize(sample: Sample, k: Cluster, port: number): Sample {
  const addressOf = (name: string, value: string) => {
    if (name.endsWith('bootstrap.servers')) return k.bootstrapServers
    if (name.endsWith('schema.registry.url')) return k.registry.url
    if (name === 'database.port') return String(port)
    if (name === 'database.hostname') return '127.0.0.1'
    return value.replaceAll(/HOST(?::\d+)?/g, `127.0.0.1:${port}`)
  }
  return Object.fromEntries(
    Object.entries(sample).map(([name, value]) => [name, addressOf(name, value)]),
  )
}
