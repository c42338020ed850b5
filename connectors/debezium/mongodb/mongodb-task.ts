import type { ClientSession } from 'mongodb'
import { ConnectError, followsJava, type SourceTask } from '../../../connect/api/index.ts'
import { requireDrivers } from '../../common/drivers.ts'
import type { MongoConnection } from '../../databases/mongodb.ts'
import { CaptureTask, type CaptureSession } from '../common/capture-task.ts'
import type { ChangeEmitter } from '../common/change-emitter.ts'
import type { Signals } from '../signals/signals.ts'
import { MongoCaptureScope } from './capture-scope.ts'
import { ChangeRecords, OPERATIONS } from './change-records.ts'
import { MongoChangeStream } from './change-stream.ts'
import { checkTopology, createClient, DRIVER_USER, isRetriable } from './connection.ts'
import { DEBEZIUM } from './mongodb-settings.ts'
import { isInSnapshot, offsetAt, tokenOf } from './offsets.ts'
import { policyOf, type SnapshotPolicy } from './snapshot-policy.ts'
import { MongoSnapshotSource, signalFieldsOf } from './snapshot-source.ts'
import { takeSnapshot } from './snapshot.ts'

interface Start {
  readonly needsSnapshot: boolean
  /** Null to start from the present. */
  readonly token: Uint8Array | null
}

export function createMongoTask(): SourceTask {
  return new CaptureTask((properties, context) => {
    requireDrivers(DRIVER_USER, ['mongodb'])
    const scope = new MongoCaptureScope(properties, context)
    return {
      connector: 'mongodb',
      values: scope.values,
      createSession: (emitter, signals) => new MongoSession(scope, emitter, signals),
      isRetriable,
    }
  })
}

class MongoSession implements CaptureSession {
  isStreaming = false
  readonly #scope: MongoCaptureScope
  readonly #emitter: ChangeEmitter
  readonly #signals: Signals
  readonly #policy: SnapshotPolicy
  #connection: MongoConnection | null = null
  #isDestroyed = false

  constructor(scope: MongoCaptureScope, emitter: ChangeEmitter, signals: Signals) {
    this.#scope = scope
    this.#emitter = emitter
    this.#signals = signals
    this.#policy = policyOf(scope.values)
  }

  async run(onConnected: () => void): Promise<void> {
    const connection = (this.#connection = await createClient(this.#scope.values))
    try {
      if (this.#isDestroyed) return
      await connection.client.connect()
      if (this.#isDestroyed) return
      await checkTopology(connection)
      onConnected()
      await this.#capture(connection)
    } finally {
      this.destroy()
    }
  }

  /** MongoDB has no `heartbeat.action.query`. */
  runHeartbeatQuery(): Promise<void> {
    return Promise.resolve()
  }

  destroy(): void {
    this.#isDestroyed = true
    this.#connection?.client.close().catch(() => undefined)
  }

  async #capture(connection: MongoConnection): Promise<void> {
    const [scope, emitter, signals] = [this.#scope, this.#emitter, this.#signals]
    const { values, context } = scope
    const stream = new MongoChangeStream(scope, connection)
    const records = new ChangeRecords(scope, emitter)
    const session = connection.client.startSession({ causalConsistency: true })
    const start = await this.#findStart(stream, session)
    if (start.needsSnapshot) await context.sleep(values['snapshot.delay.ms'])
    const time = start.needsSnapshot ? null : startTimeOf(scope)
    const token = start.token ?? (await stream.tokenAt(session, time))
    const options = { scope, connection, session, emitter, records, signals }
    if (start.needsSnapshot) {
      await signals.notifications.aroundSnapshot(() => takeSnapshot(options, offsetAt(token)))
      scope.hasTakenSnapshot = true
      await context.sleep(values['streaming.delay.ms'])
    } else {
      if (start.token === null) emitter.advance(offsetAt(token))
      signals.notifications.initial('SKIPPED')
    }
    if (!this.#policy.streams) return
    this.isStreaming = true
    await signals.attach(new MongoSnapshotSource(options))
    await stream.read(token, {
      onChange: (event, eventToken) => {
        const emit = (): void => records.sendChange(event, eventToken)
        if (scope.isSignalCollection(event.ns?.db, event.ns?.coll)) {
          const op = OPERATIONS.get(event.operationType ?? '') ?? ''
          return signals.receive(op, () => signalFieldsOf(event), emit)
        }
        emit()
        if (signals.isDue) return signals.run()
        return emitter.queue.isFull ? emitter.queue.whenSpace() : undefined
      },
      onIdle: (idleToken) => {
        records.advance(offsetAt(idleToken))
        return signals.run()
      },
    })
  }

  async #findStart(stream: MongoChangeStream, session: ClientSession): Promise<Start> {
    const { context, hasTakenSnapshot } = this.#scope
    const { snapshots, discardsLostOffset } = this.#policy
    const { offset } = this.#emitter
    const fresh = { needsSnapshot: snapshots !== 'never', token: null }
    if (offset === null) return fresh
    const token = tokenOf(offset)
    const canResume = token !== null && (await stream.canResume(session, token))
    if (isInSnapshot(offset)) {
      if (snapshots === 'never') {
        throw new ConnectError(
          "The connector stopped during a snapshot, but snapshot.mode now forbids snapshots. Use snapshot.mode=initial, or reset the connector's offsets.",
        )
      }
      const difference = `An interrupted snapshot is repeated, and streaming then starts where the first attempt began. ${DEBEZIUM} starts where the last attempt began, and so misses the deletes in between.`
      const keepsToken = canResume && this.#policy.streams && !followsJava(context, difference)
      return keepsToken ? { needsSnapshot: true, token } : fresh
    }
    if (canResume) {
      const isDue = snapshots === 'at each start' && !hasTakenSnapshot
      return isDue ? fresh : { needsSnapshot: false, token }
    }
    const problem =
      'The stored offset has no resume token that is still in the oplog, so the changes after it are unavailable.'
    if (!discardsLostOffset) {
      throw new ConnectError(
        `${problem} Use snapshot.mode=when_needed, or reset the connector's offsets.`,
      )
    }
    context.warn(`${problem} Starting over.`)
    return fresh
  }
}

/** Reads the text, because a timestamp does not fit in a `number`. */
function startTimeOf({ values, properties }: MongoCaptureScope): bigint | null {
  const name = 'capture.start.op.time'
  return values[name] === -1 ? null : BigInt(properties[name] ?? 0)
}
