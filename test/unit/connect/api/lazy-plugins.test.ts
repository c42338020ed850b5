import { describe, expect, it, vi } from 'vitest'
import { ConnectorSettings } from '../../../../connect/api/connector-settings.ts'
import { lazySinkPlugin, lazySourcePlugin } from '../../../../connect/api/lazy-plugins.ts'

const CONTEXT = {} as never

/** The implementation serves as a task of either kind and as a planner. */
function setUp() {
  const start = vi.fn<() => void>()
  const implementation = { start, stop() {}, put() {}, poll: () => null, taskConfigs: () => [] }
  const load = () => Promise.resolve(implementation)
  const settings = new ConnectorSettings({ settings: {} })
  const plugin = { className: 'test.Lazy', settings, tasks: load, loadTask: load }
  const instances = {
    'source task': lazySourcePlugin(plugin).createTask(),
    'sink task': lazySinkPlugin(plugin).createTask(),
    connector: lazySourcePlugin(plugin).create(),
  }
  return { start, instances }
}

describe.for(['source task', 'sink task', 'connector'] as const)('a lazy %s', (kind) => {
  it.for(['stop', 'onWorkerKill'] as const)(
    'does not start after %s during loading',
    async (end) => {
      const { start, instances } = setUp()

      const starting = instances[kind].start!({}, CONTEXT)
      await instances[kind][end]!()
      await starting

      expect(start).not.toHaveBeenCalled()
    },
  )

  it('does not start if the worker was killed earlier', async () => {
    const { start, instances } = setUp()

    instances[kind].onWorkerKill!()
    await instances[kind].start!({}, CONTEXT)

    expect(start).not.toHaveBeenCalled()
  })
})

it('a lazy connector starts again after a pause has stopped it', async () => {
  const { start, instances } = setUp()

  await instances.connector.start!({}, CONTEXT)
  await instances.connector.stop!()
  await instances.connector.start!({}, CONTEXT)

  expect(start).toHaveBeenCalledTimes(2)
})

it('a sink task that was not loaded commits no offsets', async () => {
  const task = setUp().instances['sink task']
  task.onWorkerKill!()
  await task.start({}, CONTEXT)

  expect(await task.preCommit!([{ topic: 't', partition: 0, offset: 1 }])).toEqual([])
})
