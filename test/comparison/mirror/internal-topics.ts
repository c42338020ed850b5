// Reads MirrorMaker's internal topics without the code under test.
import type { ClusterProbe } from './cluster-probe.ts'
import type { Alias, Deployment } from './deployment.ts'

type Json = Readonly<Record<string, unknown>>
const ASSIGNMENTS = ['task.assigned.partitions', 'task.assigned.groups']
const HEARTBEATS_HEX = Buffer.from('heartbeats').toString('hex')

export interface Flow {
  readonly source: Alias
  readonly target: Alias
}

/** Every downstream offset that was checkpointed, in order, by `group topic-partition`. */
export async function checkpointHistory(
  target: ClusterProbe,
  source: string,
): Promise<Record<string, number[]>> {
  const history: Record<string, number[]> = {}
  for (const { key, value } of await target.read(`${source}.checkpoints.internal`)) {
    const groupEnd = 2 + key!.readInt16BE(0)
    const group = key!.toString('utf8', 2, groupEnd)
    const topic = key!.toString('utf8', groupEnd + 2, key!.length - 4)
    const offsets = (history[`${group} ${topic}-${key!.readInt32BE(key!.length - 4)}`] ??= [])
    // The version and the upstream offset come first.
    offsets.push(Number(value!.readBigInt64BE(2 + 8)))
  }
  return history
}

/** The latest offset sync of each partition in hex, except for the ever-growing heartbeats. */
export async function offsetSyncs(deployment: Deployment, { source, target }: Flow): Promise<Json> {
  const syncs = await deployment[source].latest(`mm2-offset-syncs.${target}.internal`, 'hex')
  return without(syncs, HEARTBEATS_HEX)
}

/** The latest source offsets as text, because a worker looks them up by their serialized key. */
export async function sourceOffsets(deployment: Deployment, flow: Flow): Promise<Json> {
  return without(await workerTopic(deployment, flow, 'offsets'), '"heartbeats"')
}

/**
 * The stored connector and task configs. Java divides partitions and groups in hash order, so the
 * assignments of all tasks are merged.
 */
export async function storedConfigs(deployment: Deployment, flow: Flow): Promise<Json> {
  const records = without(await workerTopic(deployment, flow, 'configs'), 'session-key')
  const configs: Record<string, unknown> = {}
  const assigned: string[] = []
  for (const [key, text] of Object.entries(records)) {
    const value = JSON.parse(deployment.withoutAddresses(text!)) as {
      readonly properties?: Record<string, string>
    }
    for (const name of ASSIGNMENTS) {
      const items = value.properties?.[name]?.split(',')
      if (items === undefined) continue
      assigned.push(...items.map((item) => `${name} ${item}`))
      value.properties![name] = 'merged'
    }
    configs[key] = value
  }
  return { ...configs, assigned: assigned.toSorted() }
}

/** The state of each connector and task, by the key of its status record. */
export async function states(deployment: Deployment, flow: Flow): Promise<Json> {
  const records = without(await workerTopic(deployment, flow, 'status'), 'status-topic-')
  return Object.fromEntries(
    Object.entries(records).flatMap(([key, text]) =>
      text === null ? [] : [[key, (JSON.parse(text) as Json)['state']]],
    ),
  )
}

function workerTopic(
  deployment: Deployment,
  { source, target }: Flow,
  kind: 'configs' | 'offsets' | 'status',
): Promise<Record<string, string | null>> {
  return deployment[target].latest(`mm2-${kind}.${source}.internal`, 'utf8')
}

function without<T>(records: Record<string, T>, keyPart: string): Record<string, T> {
  return Object.fromEntries(Object.entries(records).filter(([key]) => !key.includes(keyPart)))
}
