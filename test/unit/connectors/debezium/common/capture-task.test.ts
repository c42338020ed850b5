import { setImmediate } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { RetriableConnectError } from '../../../../../connect/api/errors.ts'
import type { SourceTaskContext } from '../../../../../connect/api/plugin-types.ts'
import {
  CaptureTask,
  type CaptureSession,
} from '../../../../../connectors/debezium/common/capture-task.ts'
import { mysqlSettings } from '../../../../../connectors/debezium/mysql/mysql-settings.ts'

const LOST = new RetriableConnectError('Lost')

/** The test decides when `run` and each heartbeat query settle. */
class ScriptedSession implements CaptureSession {
  readonly isStreaming = true
  readonly ended = Promise.withResolvers<void>()
  readonly queries: PromiseWithResolvers<void>[] = []
  isDestroyed = false
  connect: () => void = () => undefined

  run(onConnected: () => void) {
    this.connect = onConnected
    return this.ended.promise
  }

  runHeartbeatQuery() {
    const query = Promise.withResolvers<void>()
    this.queries.push(query)
    return query.promise
  }

  destroy() {
    this.isDestroyed = true
  }
}

function startTask() {
  const values = mysqlSettings.read({
    'database.hostname': '127.0.0.1',
    'database.user': 'app',
    'topic.prefix': 'shop',
    'heartbeat.interval.ms': '1',
    'heartbeat.action.query': 'SELECT 1',
  })
  const sessions: ScriptedSession[] = []
  const task = new CaptureTask(() => ({
    connector: 'mysql',
    values,
    createSession: () => sessions[sessions.push(new ScriptedSession()) - 1]!,
    isRetriable: (error) => error === LOST,
  }))
  let nowMs = 0
  const context: Partial<SourceTaskContext> = {
    signal: new AbortController().signal,
    offset: () => null,
    nowMs: () => (nowMs += 10),
    sleep: () => Promise.resolve(),
    warn: () => undefined,
  }
  task.start({}, context as SourceTaskContext)
  onTestFinished(() => task.stop())
  return { task, sessions, first: sessions[0]! }
}

/** The task uses no timers or I/O here, so it has reacted after one turn of the event loop. */
async function fail(pending: PromiseWithResolvers<void>, error: Error) {
  pending.reject(error)
  await setImmediate()
}

it('reconnects after a failed heartbeat query only when the old session has ended', async () => {
  const { task, sessions, first } = startTask()
  first.connect()
  await task.poll()

  await fail(first.queries[0]!, LOST)
  expect(first.isDestroyed).toBe(true)
  expect(sessions).toHaveLength(1)

  await fail(first.ended, new Error('The socket was destroyed'))
  expect(sessions).toHaveLength(2)
})

it("an old session's heartbeat query neither delays nor fails the next session", async () => {
  const { task, sessions, first } = startTask()
  first.connect()
  await task.poll()
  await fail(first.ended, LOST)

  await task.poll()
  expect(sessions[1]!.queries).toHaveLength(1)

  await fail(first.queries[0]!, LOST)
  expect(sessions.map(({ isDestroyed }) => isDestroyed)).toEqual([true, false])
})

const UNKNOWN_HOST = new Error('Cannot connect', {
  cause: Object.assign(new Error(), { code: 'ENOTFOUND' }),
})

it('fails on an unknown host if it has never connected', async () => {
  const { task, first } = startTask()

  await fail(first.ended, UNKNOWN_HOST)

  await expect(task.poll()).rejects.toBe(UNKNOWN_HOST)
})

it('retries an unknown host after it has connected once', async () => {
  const { sessions, first } = startTask()
  first.connect()
  await fail(first.ended, LOST)

  await fail(sessions[1]!.ended, UNKNOWN_HOST)

  expect(sessions).toHaveLength(3)
})
