// All workers see the latest status of every connector and task, in any order of arrival.
import { describe, expect, it } from 'vitest'
import type { InstanceStatus } from '../../../../connect/store/status-store.ts'
import { KafkaStatusStore } from '../../../../connect/store/kafka-status-store.ts'
import { TimeoutError } from '../../../../src/base/errors.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'
import { MemoryTopic } from '../../../support/connect/memory-topic-log.ts'
import { settle, settleFor } from '../../../support/sim/sim-promise.ts'

const TASK = { connector: 'c', task: 0 }

function status(state: InstanceStatus['state'], workerId: string, generation: number) {
  return { state, trace: null, workerId, generation, version: '1' }
}

async function fixture() {
  const world = new SimWorld({ seed: 1 })
  const { clock } = world.node('n').ports
  const topic = new MemoryTopic(clock)
  const problems: string[] = []
  const create = (): KafkaStatusStore =>
    new KafkaStatusStore({ openLog: topic.open, clock, onProblem: (text) => problems.push(text) })
  const stores = [create(), create()] as const
  await settle(world, Promise.all(stores.map((store) => store.start())))
  return { world, topic, problems, stores }
}

describe('the statuses of a worker group', () => {
  it('are seen by all workers once they are in the topic', async () => {
    const { world, topic, stores } = await fixture()
    const [a, b] = stores
    a.put(TASK, status('RUNNING', 'a:1', 3))
    a.putTopic({ topic: 't', connector: 'c', task: 0, discoveredMs: 5 })
    await settle(world, a.flush())
    await settleFor(world, 10)
    expect(topic.lines).toEqual([
      'status-task-c-0={"state":"RUNNING","trace":null,"worker_id":"a:1","generation":3,"version":"1"}',
      'status-topic-t:connector-c={"topic":{"name":"t","connector":"c","task":0,"discoverTimestamp":5}}',
    ])
    expect(b.task(TASK)).toEqual(status('RUNNING', 'a:1', 3))
    expect(b.topics('c').map((used) => used.topic)).toEqual(['t'])
    b.remove(TASK)
    b.removeTopic('c', 't')
    await settleFor(world, 10)
    expect([a.task(TASK), a.topics('c'), a.connectors()]).toEqual([null, [], []])
  })

  it.each([
    ['task', TASK],
    ['connector', { connector: 'c', task: null }],
  ])('keep the new owner of a %s when the old owner reports UNASSIGNED later', async (_, id) => {
    const { world, stores } = await fixture()
    const [a, b] = stores
    const seenBy = (store: KafkaStatusStore): InstanceStatus | null =>
      id.task === null ? store.connector('c') : store.task(TASK)
    b.put(id, status('RUNNING', 'b:1', 4))
    a.put(id, status('UNASSIGNED', 'a:1', 3))
    await settleFor(world, 10)
    expect(seenBy(a)).toEqual(status('RUNNING', 'b:1', 4))
    a.putSafe(id, status('FAILED', 'a:1', 3))
    await settleFor(world, 10)
    expect(seenBy(b)).toEqual(status('RUNNING', 'b:1', 4))
  })

  it('accept UNASSIGNED for a running connector from its own worker', async () => {
    const { world, stores } = await fixture()
    const [a, b] = stores
    const id = { connector: 'c', task: null }
    a.put(id, status('RUNNING', 'a:1', 3))
    a.put(id, status('UNASSIGNED', 'a:1', 3))
    await settleFor(world, 10)
    expect(b.connector('c')?.state).toBe('UNASSIGNED')
  })

  it('are retried until they are stored or superseded', async () => {
    const { world, topic, problems, stores } = await fixture()
    const [a] = stores
    let rejections = 0
    topic.onSend = () => {
      rejections += 1
      return rejections <= 3 ? new TimeoutError('slow') : null
    }
    a.put(TASK, status('RUNNING', 'a:1', 1))
    a.put(TASK, status('FAILED', 'a:1', 1))
    await settleFor(world, 5000)
    expect(topic.records).toHaveLength(1)
    expect(a.task(TASK)?.state).toBe('FAILED')
    topic.onSend = () => new Error('never')
    a.put(TASK, status('RUNNING', 'a:1', 1))
    await settleFor(world, 1000)
    expect(problems).toEqual(['Failed to write status update: never'])
  })
})
