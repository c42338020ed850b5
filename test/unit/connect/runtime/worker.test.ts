// A worker carries out its herder's commands, and no plugin can block it.
import { describe, expect, it } from 'vitest'
import type { ConfigProviderPlugin, SourceTask } from '../../../../connect/api/plugin-types.ts'
import { ConfigDef } from '../../../../src/base/config-def.ts'
import {
  batches,
  scriptedSink,
  scriptedSource,
  sourceRecord,
} from '../../../support/connect/connect-scripts.ts'
import { WorkerFixture } from '../../../support/connect/connect-worker.ts'

const SOURCE = { 'connector.class': 'Scripted' }
const SINK = { 'connector.class': 'Scripted', topics: 't' }
const TASK = { connector: 'c', task: 0 }
const never = new Promise<never>(() => undefined)

describe('a worker', () => {
  it('moves a connector and its tasks from state to state', async () => {
    const calls: string[] = []
    const source = scriptedSource(batches([sourceRecord(1)]), {
      connector: { start: () => void calls.push('start'), stop: () => void calls.push('stop') },
    })
    const fixture = new WorkerFixture([source])
    await fixture.wait(fixture.worker.startConnector('c', { name: 'c', ...SOURCE }, 'STARTED'))
    fixture.startTask(SOURCE)
    await fixture.run(10)
    await fixture.wait(fixture.worker.setTarget('c', 'PAUSED'))
    await fixture.run(2000)
    await fixture.wait(fixture.worker.setTarget('c', 'STARTED'))
    await fixture.run(10)
    await fixture.wait(fixture.worker.setTarget('c', 'STOPPED'))
    await fixture.wait(fixture.worker.stopTasks(fixture.worker.tasks))
    await fixture.wait(fixture.worker.stop())
    expect(calls).toEqual(['start', 'stop', 'start', 'stop'])
    expect(fixture.states.filter((each) => each.startsWith('c '))).toEqual([
      'c RUNNING',
      'c PAUSED',
      'c RUNNING',
      'c STOPPED',
      'c UNASSIGNED',
    ])
    expect(fixture.states.filter((each) => each.startsWith('c-0'))).toEqual([
      'c-0 RUNNING',
      'c-0 PAUSED',
      'c-0 RUNNING',
      'c-0 UNASSIGNED',
    ])
    expect([...fixture.topics]).toEqual(['t'])
  })

  it('cancels a task that does not stop, and suppresses its events and writes', async () => {
    let goOn: () => void = () => undefined
    const held = new Promise<void>((resolve) => (goOn = resolve))
    const source = scriptedSource(async () => {
      await held
      return [sourceRecord(1)]
    })
    const fixture = new WorkerFixture([source])
    fixture.startTask(SOURCE)
    await fixture.run(10)
    await fixture.wait(fixture.worker.stopTasks([TASK]))
    expect(fixture.ports.clock.monoMs()).toBeCloseTo(5010, -1)
    expect(fixture.messages).toEqual([
      'c-0: The task did not stop within 5000 ms and was cancelled',
    ])
    goOn()
    await fixture.run(10_000)
    expect(fixture.kafka.values('t')).toEqual([])
    expect(fixture.states).toEqual(['c-0 RUNNING'])
    expect(fixture.offsets.stored.size).toBe(0)
  })

  it('releases the partitions of a cancelled sink task', async () => {
    const fixture = new WorkerFixture([scriptedSink(() => never)])
    fixture.startTask(SINK)
    await fixture.run(10)
    await fixture.wait(fixture.worker.stopTasks([TASK]))
    expect(fixture.kafka.consumers[0]!.isClosed).toBe(true)
    expect(fixture.kafka.committed.size).toBe(0)
  })

  it('is not blocked by a connector that never returns', async () => {
    const source = scriptedSource(() => null, {
      connector: { stop: () => never, taskConfigs: () => never },
    })
    const fixture = new WorkerFixture([source])
    const { worker } = fixture
    await fixture.wait(worker.startConnector('c', { name: 'c', ...SOURCE }, 'STARTED'))
    const error = await fixture.failure(worker.taskConfigs('c'))
    expect(error.message).toBe('taskConfigs of connector "c" did not return within 90000 ms')
    await fixture.wait(worker.stop())
    expect(fixture.messages.at(-1)).toBe('c: The connector did not stop within 5000 ms')
  })

  it('fails tasks that exceed tasks.max or whose class is unknown', async () => {
    const fixture = new WorkerFixture([scriptedSource(() => null)])
    fixture.startTask(SOURCE, { taskCount: 2 })
    await fixture.run(1)
    expect(fixture.states).toEqual(['c-0 FAILED'])
    expect(fixture.traces[0]).toBe(
      'org.apache.kafka.connect.errors.ConnectException: The connector c has generated 2 tasks, which is greater than 1, the maximum number of tasks it is configured to create.',
    )
    fixture.startTask({ 'connector.class': 'Nothing' }, { id: { connector: 'd', task: 0 } })
    await fixture.run(1)
    expect(fixture.states.at(-1)).toBe('d-0 FAILED')
    expect(() => fixture.startTask(SOURCE)).toThrow('Task already exists in this worker: c-0')
  })

  it('generates task configs in their stored form, without secrets', async () => {
    const vault: ConfigProviderPlugin = {
      kind: 'config-provider',
      className: 'test.Vault',
      version: '1',
      config: new ConfigDef([]),
      create: ({ prefix }) => ({
        get: (path, keys) => ({
          values: Object.fromEntries((keys ?? []).map((key) => [key, `${prefix}/${path}/${key}`])),
          ttlMs: null,
        }),
      }),
    }
    const seen: unknown[] = []
    const sink = scriptedSink(() => undefined, {
      connector: {
        start: ({ password }) => void seen.push(password),
        taskConfigs: () => [{ password: 'from the connector', more: '1' }],
      },
      task: { start: ({ password }) => void seen.push(password) },
    })
    const fixture = new WorkerFixture([vault, sink], {
      properties: {
        'config.providers': 'v',
        'config.providers.v.class': 'Vault',
        'config.providers.v.param.prefix': 'p',
      },
    })
    const properties = { name: 'c', ...SINK, password: '${v:db:secret}' }
    await fixture.wait(fixture.worker.startConnector('c', properties, 'STARTED'))
    const configs = await fixture.wait(fixture.worker.taskConfigs('c'))
    expect(configs).toEqual([
      { password: '${v:db:secret}', more: '1', 'task.class': 'test.ScriptedTask', topics: 't' },
    ])
    fixture.startTask(properties, { taskProperties: configs[0]! })
    await fixture.run(10)
    expect(seen).toEqual(['p/db/secret', 'p/db/secret'])
  })

  it('restarts a connector and its tasks when a provider value expires', async () => {
    let version = 0
    const vault: ConfigProviderPlugin = {
      kind: 'config-provider',
      className: 'test.Vault',
      version: '1',
      config: new ConfigDef([]),
      create: () => ({ get: () => ({ values: { k: String((version += 1)) }, ttlMs: 60_000 }) }),
    }
    const seen: unknown[] = []
    const start: SourceTask['start'] = ({ secret }, context) => {
      seen.push(secret)
      signal = context.signal
    }
    let signal: AbortSignal | null = null
    const idle = (): Promise<null> =>
      new Promise((resolve) => signal!.addEventListener('abort', () => resolve(null)))
    const fixture = new WorkerFixture([vault, scriptedSource(idle, { task: { start } })], {
      properties: { 'config.providers': 'v', 'config.providers.v.class': 'Vault' },
    })
    const properties = { name: 'c', ...SOURCE, secret: '${v:k}' }
    fixture.startTask(properties, { taskProperties: { secret: '${v:k}' } })
    await fixture.run(59_000)
    expect(seen).toEqual(['2'])
    await fixture.run(3000)
    expect(seen).toEqual(['2', '4'])
    const quiet = { ...properties, 'config.action.reload': 'none' }
    await fixture.wait(fixture.worker.stopTasks([TASK]))
    fixture.startTask(quiet, { taskProperties: { secret: '${v:k}' } })
    await fixture.run(200_000)
    expect(seen.length).toBe(3)
  })

  it('reports metrics under the same names as Kafka', async () => {
    const fixture = new WorkerFixture([scriptedSource(batches([sourceRecord(1), sourceRecord(2)]))])
    await fixture.wait(fixture.worker.startConnector('c', { name: 'c', ...SOURCE }, 'STARTED'))
    fixture.startTask(SOURCE)
    await fixture.run(60_500)
    const metrics = new Map(
      fixture.worker
        .metrics()
        .map(({ group, name, tags, value }) => [
          [group, ...Object.values(tags), name].join('/'),
          value,
        ]),
    )
    expect(Object.fromEntries(metrics)).toMatchObject({
      'connect-worker-metrics/connector-count': 1,
      'connect-worker-metrics/task-count': 1,
      'connect-worker-metrics/task-startup-success-total': 1,
      'connect-worker-metrics/c/connector-running-task-count': 1,
      'connector-metrics/c/connector-class': 'test.ScriptedConnector',
      'connector-metrics/c/status': 'running',
      'connector-task-metrics/c/0/status': 'running',
      'connector-task-metrics/c/0/offset-commit-success-percentage': 1,
      'source-task-metrics/c/0/source-record-poll-total': 2,
      'source-task-metrics/c/0/source-record-write-total': 2,
      'source-task-metrics/c/0/source-record-active-count': 0,
      'task-error-metrics/c/0/total-record-errors': 0,
    })
    expect(metrics.get('connector-task-metrics/c/0/running-ratio')).toBeGreaterThan(0.99)
  })
})
