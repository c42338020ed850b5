import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { writeProperties, type Properties } from '../../../fixture/launch/process/properties.ts'
import type { Cluster } from '../../../fixture/index.ts'
import { eventually } from '../eventually.ts'
import { ServerFolder } from './server-files.ts'

/** Every replication factor of mm2.properties, for clusters of one broker. */
export const ONE_REPLICA: Properties = Object.fromEntries(
  ['', 'offset-syncs.topic.', 'checkpoints.topic.', 'heartbeats.topic.']
    .concat('config.storage.', 'offset.storage.', 'status.storage.')
    .map((prefix) => [`${prefix}replication.factor`, '1']),
)

/** Writes a properties file that is removed when the test finishes, and returns its path. */
export function propertiesFile(properties: Properties): string {
  const folder = new ServerFolder()
  onTestFinished(() => folder[Symbol.dispose]())
  return writeProperties(join(folder.path, 'test.properties'), properties)
}

/** The settings with which a Java client connects to the cluster, each on one line. */
export function connectionOf(cluster: Cluster, prefix = ''): Properties {
  return Object.fromEntries(
    Object.entries(cluster.clientConfig('java')).map(([name, value]) => [
      prefix + name,
      value.replaceAll(/\s+/g, ' '),
    ]),
  )
}

/** Waits until the topic has the value `last`, and returns the values up to it. */
export async function valuesUntil(
  cluster: Cluster,
  topic: string,
  last: string,
): Promise<readonly string[]> {
  return await eventually(async () => {
    const records = await cluster.read(topic, { until: ({ value }) => String(value) === last })
    return records.map(({ value }) => String(value))
  })
}
