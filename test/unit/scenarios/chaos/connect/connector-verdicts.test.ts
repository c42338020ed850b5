// Tests the schedule for connectors, and which of its runs count as a loss or as inconclusive.
import { describe, expect, it } from 'vitest'
import { refineDeliveries } from '../../../../../scenarios/chaos/verdict/pipeline-deliveries.ts'
import { describeFault } from '../../../../../scenarios/chaos/faults/describe-fault.ts'
import { NodeClock } from '../../../../../src/real/node-clock.ts'
import type { InjectorOptions } from '../../../../../scenarios/chaos/faults/fault-context.ts'
import { WorkerFaults } from '../../../../../scenarios/chaos/faults/worker-faults.ts'
import { RunClock } from '../../../../../scenarios/chaos/run-clock.ts'
import { connectorFaults, type Scenario } from '../../../../../scenarios/chaos/index.ts'
import { externalItem } from '../../../../../scenarios/chaos/record-id.ts'
import { scheduleOf } from '../../../../../scenarios/chaos/validate-faults.ts'
import {
  compareDelivery,
  describePosition,
} from '../../../../../scenarios/chaos/verdict/delivery.ts'
import { findIds, OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'

const guarantee = 'at-least-once'
const SINK: Scenario = {
  app: { connectors: [{ topics: 'orders' }] },
  input: 'orders',
  faults: connectorFaults(),
  expect: { sink: { http: 0 }, guarantee },
}
const PIPELINE: Scenario = {
  ...SINK,
  app: { connectors: [{}, { topics: 'orders' }] },
  dependencies: { DB: '127.0.0.1:5432' },
}

it('keeps the meaning of a seed', async () => {
  const lines = [SINK, PIPELINE].flatMap((each) => [...scheduleOf(each, 1).map(describeFault), ''])
  await expect(lines.join('\n')).toMatchFileSnapshot('connector-faults.seed-1.txt')
})

it('rejects a fault of a worker without connectors', () => {
  const faults = [{ fault: 'kill', target: 'worker' }] as const
  expect(() => scheduleOf({ ...SINK, app: ['app'], faults }, 1)).toThrow('requires connectors')
})

it('does not count a task restart that the workers reject', async () => {
  const task = { id: 0, state: 'RUNNING', worker_id: 'worker' }
  const connect = {
    workers: [{ isRunning: true, url: 'http://worker' }],
    request: async (method: string) => {
      if (method === 'POST') throw new Error('409')
      return { a: { status: { name: 'a', connector: task, tasks: [task] } } }
    },
  }
  const options = {
    environment: { cluster: { connect } },
    clock: new RunClock(new NodeClock()),
    workers: {},
    source: null,
  }
  const faults = new WorkerFaults({ ...options, timeoutMs: 1 } as unknown as InjectorOptions)
  await expect(
    faults.restartTasks({ witness: () => undefined, number: 1, held: null, log: () => undefined }),
  ).rejects.toThrow('no worker accepted the restart of task 0 of "a"')
})

describe('a pipeline', () => {
  const items = (place: string, ids: string, partition = -1) =>
    ids
      .split('')
      .map((id, offset) => ({ ...externalItem(place, offset, { id, value: null }), partition }))
  const compare = (source: string, topic: string, sink: string, required?: string) => {
    const inputs = items('the workload', source)
    const deliveries = [
      compareDelivery(
        new OutputTarget({ output: 'orders', guarantee }),
        inputs,
        items('orders', topic, 0),
      ),
      compareDelivery(
        new OutputTarget({ sink: () => [], guarantee }),
        inputs,
        items('the sink', sink),
      ),
    ]
    const positions = new Set(inputs.slice(0, required?.length).map(describePosition))
    return refineDeliveries(deliveries, (input) => positions.has(describePosition(input)))
  }
  const lostIn = (...args: Parameters<typeof compare>) =>
    compare(...args).map(({ lost }) =>
      lost.map(({ id, input }) => `${id} ${describePosition(input)}`),
    )

  it('blames the stage that lost a record', () => {
    expect(lostIn('abcd', 'aacd', 'ad')).toEqual([
      ['b entry 2 of the workload'],
      ['c orders-0 at offset 2'],
    ])
  })

  it('requires only the records from the first one in the topic to the end of the faults', () => {
    expect(lostIn('abcde', 'bc', 'bc', 'abc')).toEqual([[], []])
    expect(lostIn('abcde', 'bc', 'b', 'abcd').map(({ length }) => length)).toEqual([1, 1])
  })

  it('does not take a part of a resume token for an ID', () => {
    const record = {
      keyBytes: Buffer.from('82A10000002B'),
      bytes: Buffer.from('#10000001#'),
      headers: {},
    }
    expect(findIds(record, 10_000_000, true)).toEqual(['10000001'])
  })
})
