// The records of MirrorMaker's connectors, for a check without the clusters.
import type { Properties, SourceRecord } from '../api/plugin-types.ts'
import type { SourcePreview } from '../api/preview.ts'
import { exampleMatches } from '../common/pattern-examples.ts'
import { checkpointRecord } from './checkpoint/checkpoint-task.ts'
import { checkpointIntervalMs, policyOf, replicatedTopics } from './flow.ts'
import { heartbeatIntervalMs, heartbeatRecord } from './heartbeat.ts'
import { checkpointSettings, heartbeatSettings, sourceSettings } from './settings.ts'
import { MirroredPartition } from './source/mirrored-partition.ts'

const NEEDS_SERVER = ['the addresses, logins and ACLs of both clusters']

export function previewSource(properties: Properties): SourcePreview {
  const values = sourceSettings.read(properties)
  const alias = values['source.cluster.alias']
  const isReplicated = replicatedTopics(values)
  const remoteOf = (topic: string): string => policyOf(values).remoteTopic(alias, topic)
  const upstreamOf = (remote: string): string | undefined =>
    [remote, remote.slice(remoteOf('').length)].find(
      (topic) => remoteOf(topic) === remote && isReplicated(topic),
    )

  return {
    needsServer: [...NEEDS_SERVER, 'the topics of the source cluster, and their content'],
    inputs: (topics) => {
      const examples = values.topics.flatMap((pattern) => exampleMatches(pattern).slice(0, 1))
      return [...new Set([...topics, ...examples.map(remoteOf)])]
        .filter((topic) => upstreamOf(topic) !== undefined)
        .map((topic) => ({ topic, isAssumed: true }))
    },
    emit: (sample) => {
      // A sample may have the name of its topic on either cluster.
      const topic = upstreamOf(sample.topic) ?? sample.topic
      if (!isReplicated(topic)) return []

      const { timestampMs } = sample
      const { key = null, value = null } = sample.bytes ?? {}
      const partition = new MirroredPartition({ topic, partition: 0 }, alias, remoteOf(topic))
      const record = partition.convert(
        { offset: 0, key, value, timestampMs, headers: [] },
        timestampMs,
      )
      return [{ kind: 'copy', record }]
    },
  }
}

export function previewCheckpoint(properties: Properties): SourcePreview {
  const values = checkpointSettings.read(properties)
  const topic = policyOf(values).checkpointsTopic(values['source.cluster.alias'])
  const checkpoint = {
    group: 'sample',
    topic: 'sample',
    partition: 0,
    upstreamOffset: 0,
    downstreamOffset: 0,
    metadata: '',
  }

  const isEnabled = checkpointIntervalMs(values) !== null
  return previewOf('checkpoint', isEnabled ? [checkpointRecord(topic, checkpoint, 0)] : [])
}

export function previewHeartbeat(properties: Properties): SourcePreview {
  const values = heartbeatSettings.read(properties)
  const isEnabled = heartbeatIntervalMs(values) !== null
  return previewOf('heartbeat', isEnabled ? [heartbeatRecord(values, 0)] : [])
}

function previewOf(kind: string, records: readonly SourceRecord[]): SourcePreview {
  return {
    needsServer: NEEDS_SERVER,
    inputs: () => records.map(({ topic }) => ({ topic, isAssumed: false })),
    emit: ({ topic }) =>
      records.filter((record) => record.topic === topic).map((record) => ({ kind, record })),
  }
}
