import { describe, expect, it } from 'vitest'
import { connectorConfig, workerConfig } from '../../../../../connect/mirror/maker/flow-configs.ts'
import { planFlow } from '../../../../../connect/mirror/maker/flow-plan.ts'
import {
  checkFlowKeys,
  flowName,
  rejectMistake,
  selectFlows,
} from '../../../../../connect/mirror/maker/flows.ts'
import type { Properties } from '../../../../../src/client/index.ts'

const FLOW = { source: 'A', target: 'B' }
const BYTES = 'org.apache.kafka.connect.converters.ByteArrayConverter'
const FILE = {
  clusters: 'A, B',
  'A.bootstrap.servers': 'a:9092',
  'B.bootstrap.servers': 'b:9092',
  'A->B.enabled': 'true',
}

function namesOf(more: Properties, targets?: readonly string[]): readonly string[] {
  return selectFlows(checkFlowKeys({ ...FILE, ...more }, rejectMistake), targets).map(flowName)
}

function sourceConfig(more: Properties): Properties {
  return connectorConfig({ ...FILE, ...more }, FLOW, 'MirrorSourceConnector')
}

function plan(more: Properties): ReturnType<typeof planFlow> {
  return planFlow({ ...FILE, ...more }, { ...FILE, ...more }, FLOW)
}

describe('flows', () => {
  it('includes the pairs that only emit heartbeats', () => {
    expect(namesOf({})).toEqual(['A->B', 'B->A'])
    expect(namesOf({ 'B->A.emit.heartbeats.enabled': 'false' })).toEqual(['A->B'])
    expect(
      namesOf({
        clusters: 'A,B,C',
        'emit.heartbeats.enabled': 'false',
        'C->A.emit.heartbeats.enabled': 'TRUE ',
      }),
    ).toEqual(['A->B', 'C->A'])
  })

  it('keeps the flows into the clusters of --clusters', () => {
    expect(namesOf({ clusters: 'A,B,us.west' }, ['B'])).toEqual(['A->B', 'us.west->B'])
  })

  it.each<[Properties, string[], string]>([
    [
      { 'A->C.enabled': 'true' },
      [],
      'A->C.enabled: unknown cluster alias "C"; clusters lists A, B',
    ],
    [{ 'a->B.topics': 't' }, [], 'unknown cluster alias "a" (did you mean "A"?)'],
    [
      { clusters: 'A,B,backup' },
      ['bakup'],
      '--clusters: unknown cluster alias "bakup" (did you mean "backup"?)',
    ],
    [{ 'A->A.enabled': 'true' }, [], 'cannot be mirrored to itself'],
    [{ 'B->A': 'true' }, [], 'set B->A.enabled=true'],
    [{ B: '-> A.enabled = true' }, [], 'has a space beside "->"'],
    [{ 'B->A.enabled': 'yes' }, [], 'B->A.enabled is "yes", expected true or false'],
    [{ clusters: 'A B' }, [], 'clusters lists "A B". Expected comma-separated aliases'],
    [{ clusters: 'A' }, [], 'expected at least two'],
    [{ 'emit.heartbeats.enabled': 'false' }, ['A'], 'No flow into A is enabled'],
  ])('rejects %j with --clusters %j', (more, targets, message) => {
    expect(() => namesOf(more, targets)).toThrow(message)
  })

  it('can report and skip the lines that Apache ignores, unless they protect a connection', () => {
    const file = { ...FILE, 'emit.heartbeats.enabled': 'true # on', 'B->A.enabled': 'yes' }
    const problems: string[] = []
    const check = (more: Properties) =>
      checkFlowKeys({ ...file, ...more }, (problem) => problems.push(problem))
    expect(check({ 'C->B.enabled': 'true', 'A->A.enabled': 'true', B: '-> A.topics=t' })).toEqual(
      file,
    )
    expect(problems).toHaveLength(5)
    expect(selectFlows(file)).toEqual([FLOW])
    expect(() => check({ 'a->B.consumer.security.protocol': 'SSL' })).toThrow('alias "a"')
  })
})

describe('the worker config', () => {
  it("has Apache's group, topics and converters", () => {
    expect(workerConfig(FILE, FLOW)).toEqual({
      'bootstrap.servers': 'b:9092',
      'producer.bootstrap.servers': 'b:9092',
      'consumer.bootstrap.servers': 'b:9092',
      'admin.bootstrap.servers': 'b:9092',
      'client.id': 'A->B',
      'group.id': 'A-mm2',
      'config.storage.topic': 'mm2-configs.A.internal',
      'offset.storage.topic': 'mm2-offsets.A.internal',
      'status.storage.topic': 'mm2-status.A.internal',
      'key.converter': BYTES,
      'value.converter': BYTES,
      'header.converter': BYTES,
    })
  })

  it("takes the target's keys, but lets top-level storage keys win", () => {
    const config = workerConfig(
      {
        ...FILE,
        'offset.storage.partitions': '1',
        'B.offset.storage.partitions': '2',
        'B.group.id': 'own',
        'A.session.timeout.ms': '1',
        'offset.flush.interval.ms': '1',
        'A->B.offset.flush.interval.ms': '1',
      },
      FLOW,
    )
    expect(config).toMatchObject({ 'offset.storage.partitions': '1', 'group.id': 'own' })
    expect(Object.keys(config).filter((name) => /^session|flush/.test(name))).toEqual([])
  })
})

describe('the connector config', () => {
  it('is disabled unless the flow is enabled', () => {
    const servers = Object.entries({ source: 'b:9092', target: 'a:9092' }).flatMap(
      ([side, value]) =>
        ['cluster', 'producer', 'consumer', 'admin'].map((kind) => [
          `${side}.${kind}.bootstrap.servers`,
          value,
        ]),
    )
    expect(connectorConfig(FILE, { source: 'B', target: 'A' }, 'MirrorHeartbeatConnector')).toEqual(
      {
        name: 'MirrorHeartbeatConnector',
        'connector.class': 'org.apache.kafka.connect.mirror.MirrorHeartbeatConnector',
        'source.cluster.alias': 'B',
        'target.cluster.alias': 'A',
        enabled: 'false',
        ...Object.fromEntries(servers),
      },
    )
  })

  it("prefers the flow's keys, and takes only connector settings from the top level", () => {
    const config = sourceConfig({
      topics: 'top',
      'A->B.topics': 'own',
      'B->A.groups': 'other',
      groups: 'top',
      'tasks.max': '4',
      'consumer.auto.offset.reset': 'latest',
      'exactly.once.support': 'required',
    })
    expect(config).toMatchObject({ topics: 'own', groups: 'top', 'tasks.max': '4' })
    expect(Object.keys(config).filter((name) => /reset|exactly/.test(name))).toEqual([])
  })

  it('resolves connection settings by client, then cluster, then top level', () => {
    expect(
      sourceConfig({
        'sasl.mechanism': 'top',
        'A.sasl.mechanism': 'cluster',
        'A.consumer.sasl.mechanism': 'client',
      }),
    ).toMatchObject({
      'source.consumer.sasl.mechanism': 'client',
      'source.admin.sasl.mechanism': 'cluster',
      'source.cluster.sasl.mechanism': 'cluster',
      'target.producer.sasl.mechanism': 'top',
    })
  })
})

describe('the plan of a flow', () => {
  it('omits the checkpoint connector if checkpoints are disabled', () => {
    const { connectors, onTarget, warnings } = plan({
      'emit.checkpoints.enabled': 'false',
      'sync.group.offsets.enabled': 'true',
    })
    expect(connectors.MirrorCheckpointConnector).toBeNull()
    expect(onTarget.factors.map(({ topic }) => topic)).not.toContain('A.checkpoints.internal')
    expect(warnings).toEqual([expect.stringMatching(/^sync.group.offsets.enabled has no effect/)])
  })

  it.each(['"orders"', 'orders # comment', 'orders refunds'])('warns about topics=%s', (topics) => {
    expect(plan({ topics }).warnings).toEqual([expect.stringContaining(`pattern [${topics}]`)])
  })

  it('checks the offset syncs topic on the cluster that has it', () => {
    expect(plan({}).onSource?.factors).toMatchObject([{ topic: 'mm2-offset-syncs.B.internal' }])
    const { onSource, onTarget } = plan({ 'offset-syncs.topic.location': 'target' })
    expect(onSource?.factors).toEqual([])
    expect(onTarget.factors.map(({ topic }) => topic)).toContain('mm2-offset-syncs.A.internal')
  })

  it.each<[Properties, string, string]>([
    [
      { 'A.bootstrap.servers': '' },
      'Source Checkpoint',
      'Cluster "A" has no address. Set A.bootstrap.servers.',
    ],
    [{ 'emit.heartbeats.interval.seconds': '0' }, 'Heartbeat', 'emit.heartbeats.interval.seconds'],
    [{ 'A->B.topics': '(' }, 'Source Checkpoint', 'topics'],
    [{ 'A->B.enabled': 'false # passive' }, 'Source Heartbeat Checkpoint', 'enabled'],
    [{ 'sync.group.offsets.enabled': 'true # yes' }, 'Checkpoint', 'sync.group.offsets.enabled'],
  ])('finds that %j is invalid for: %s', (more, kinds, message) => {
    expect([...plan(more).invalid]).toEqual(
      kinds.split(' ').map((kind) => [`Mirror${kind}Connector`, expect.stringContaining(message)]),
    )
  })

  it.each<[Properties, string | RegExp]>([
    [{ 'B.bootstrap.servers': ' ' }, 'Cluster "B" has no address'],
    [{ 'B.session.timeout.ms': 'soon' }, /^A->B: .*session.timeout.ms/],
  ])('rejects %j', (more, message) => {
    expect(() => plan(more)).toThrow(message)
  })
})
