// Reads the topics and configs of a running project from its brokers.
import type { KafkaCluster, ProjectPlan, RunningProject } from '../../containers/servers/index.ts'
import type { Cluster } from '../../fixture/index.ts'
import { compareReleases, selectedRelease, ZOOKEEPER_MODE_SETTING } from '../../fixture/internal.ts'
import type { ProjectConfigs, ProjectState, ProjectTopic } from '../../scenarios/chaos/internal.ts'
import { present } from '../../src/base/assert.ts'

/** The sources in a DescribeConfigs response. A broker's are dynamic, cluster-wide and static. */
const SOURCES = { TOPIC: [1], BROKER: [2, 3, 4] }
const LATEST = -1

export async function describeCluster(
  plan: ProjectPlan,
  running: RunningProject,
): Promise<Omit<ProjectState, 'unfinished'>> {
  const cluster = present(
    plan.clusters.find(({ brokers }) => brokers.length > 0),
    'a cluster',
  )
  const k = running.clusterOf(cluster)
  const [release] = cluster.brokers
    .map(({ properties }) => selectedRelease(properties).name)
    .sort(compareReleases)

  const topics: ProjectTopic[] = []
  for (const name of running.topicsOf(cluster).toSorted()) {
    const [topic] = await k.admin.topics.describeByMetadata([name])
    const { partitions } = present(topic, 'a topic')
    topics.push({
      name,
      partitions: partitions.length,
      replicationFactor: Math.min(...partitions.map(({ replicas }) => replicas.length)),
      configs: await readConfigs(k, 'TOPIC', name),
    })
  }

  const mode = cluster.brokers[0]?.properties[ZOOKEEPER_MODE_SETTING]
  return {
    brokers: cluster.brokers.length,
    release: present(release, 'a release'),
    properties: {
      ...(await readConfigs(k, 'BROKER', String(k.brokers[0]?.id))),
      ...(mode !== undefined && { [ZOOKEEPER_MODE_SETTING]: mode }),
    },
    topics,
    hasRegistry: plan.servers.some(({ kind }) => kind === 'registry'),
    others: await describeOthers(k, cluster, plan, topics),
  }
}

async function readConfigs(
  k: Cluster,
  type: keyof typeof SOURCES,
  resource: string,
): Promise<ProjectConfigs> {
  const configs = await k.admin.configs.describe({ type, name: resource })
  return Object.fromEntries(
    configs.flatMap(({ name, value, source }) =>
      value !== null && SOURCES[type].includes(source) ? [[name, value]] : [],
    ),
  )
}

async function describeOthers(
  k: Cluster,
  { brokers }: KafkaCluster,
  { network }: ProjectPlan,
  topics: readonly ProjectTopic[],
): Promise<string[]> {
  const { registry, acls } = k.components
  const queries = topics.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, partition) => ({
      topic: name,
      partition,
      timestampMs: LATEST,
    })),
  )
  const ends = queries.length === 0 ? [] : [...(await k.admin.listOffsets(queries)).values()]
  const subjects = ((await registry?.request('GET', '/subjects')) ?? []) as readonly string[]
  const counts = {
    record: ends.reduce((sum, { offset }) => sum + offset, 0),
    'schema subject': subjects.length,
    ACL: acls === null ? 0 : (await k.admin.acls.describe()).length,
    quota: (await k.brokers[0]?.contents())?.quotas.length ?? 0,
  }

  const endpoints = brokers.flatMap((broker) => network.endpoints.get(broker) ?? [])
  const isSecured = acls !== null || endpoints.some(({ protocol }) => protocol !== 'PLAINTEXT')
  return [
    ...Object.entries(counts).flatMap(([noun, count]) =>
      count === 0 ? [] : `${count} ${noun}${count === 1 ? '' : 's'}`,
    ),
    ...(registry === null ? [] : ["the registry's settings"]),
    ...(isSecured ? ['TLS, users and the authorizer'] : []),
  ]
}
