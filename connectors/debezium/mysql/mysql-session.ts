import { randomInt } from 'node:crypto'
import {
  ConnectError,
  rejectDifference,
  type SourceMap,
  type SourceTask,
} from '../../../connect/api/index.ts'
import { requireDrivers } from '../../common/drivers.ts'
import type { DatabaseAddress } from '../../databases/database-address.ts'
import { CaptureTask, type CaptureSession } from '../common/capture-task.ts'
import type { ChangeEmitter } from '../common/change-emitter.ts'
import { Reselector } from '../common/reselector.ts'
import { readSettings } from '../common/shared-settings.ts'
import type { Signals } from '../signals/signals.ts'
import { BinlogStream } from './binlog-stream.ts'
import { BinlogUnavailableError } from './binlog/binlog-dump.ts'
import { MysqlCaptureScope } from './capture-scope.ts'
import { addressOf, MysqlConnections, isRetriable, type MysqlRawConnection } from './connections.ts'
import { mysqlSettings } from './mysql-settings.ts'
import { isInSnapshot, readOffset, writeOffset } from './offsets.ts'
import { MysqlRowReader } from './row-reader.ts'
import { MysqlServer } from './server.ts'
import { MysqlSnapshotSource } from './snapshot-source.ts'
import { Snapshot } from './snapshot.ts'

/** The state that the sessions of one task share. */
interface TaskState {
  readonly scope: MysqlCaptureScope
  readonly address: DatabaseAddress
  readonly serverId: number
  hasTakenSnapshot: boolean
  /** The offset from which the task first streamed. */
  firstOffset?: SourceMap
}

const FIRST_EVENT_POSITION = 4

export function createMysqlTask(): SourceTask {
  return new CaptureTask((properties, context) => {
    requireDrivers('The Debezium MySQL connector', ['mysql2'])
    const values = readSettings(mysqlSettings, properties)
    const task: TaskState = {
      scope: new MysqlCaptureScope(values, properties, context),
      address: addressOf(values),
      serverId: values['database.server.id'] ?? randomInt(2 ** 16, 2 ** 32),
      hasTakenSnapshot: false,
    }
    const createSession = (emitter: ChangeEmitter, signals: Signals): MysqlSession =>
      new MysqlSession(task, emitter, signals)
    const reader = new MysqlRowReader(task.scope, task.address)
    const postProcessor = new Reselector(properties, task.scope.compiler, reader, context)
    return { connector: 'mysql', values, postProcessor, createSession, isRetriable }
  })
}

class MysqlSession implements CaptureSession {
  isStreaming = false
  readonly #task: TaskState
  readonly #emitter: ChangeEmitter
  readonly #signals: Signals
  readonly #connections: MysqlConnections
  #heartbeatConnection: Promise<MysqlRawConnection> | null = null

  constructor(task: TaskState, emitter: ChangeEmitter, signals: Signals) {
    this.#task = task
    this.#emitter = emitter
    this.#signals = signals
    this.#connections = new MysqlConnections(task.scope.values, task.address)
  }

  async run(onConnected: () => void): Promise<void> {
    const server = await MysqlServer.inspect(this.#connections)
    onConnected()
    await this.#task.scope.checkServer(server)
    const mode = this.#task.scope.values['snapshot.mode']
    if (mode !== 'initial_only') server.requireRowBinlog()
    const { offset } = this.#emitter
    if (offset === null && mode.endsWith('recovery')) {
      throw new ConnectError(`snapshot.mode=${mode} needs a stored offset, but there is none`)
    }
    const isRepeated = mode === 'always' && !this.#task.hasTakenSnapshot
    if (offset === null || isInSnapshot(offset) || isRepeated) {
      await (mode === 'never' ? this.#rewind(server) : this.#takeSnapshot(server))
    } else this.#signals.notifications.initial('SKIPPED')
    if (mode === 'initial_only') return
    if (this.#task.scope.values['read.only'] && !server.hasGtids) {
      rejectDifference(
        this.#task.scope.context,
        'read.only uses binlog positions here. Debezium fails, because the server does not have gtid_mode=ON.',
      )
    }
    try {
      await this.#stream(server)
    } catch (error) {
      if (mode !== 'when_needed' || !(error instanceof BinlogUnavailableError)) throw error
      this.#task.scope.context.warn('Taking a new snapshot, because the binlog has been purged')
      this.isStreaming = false
      this.#emitter.reset()
      await this.#takeSnapshot(server)
      await this.#stream(server)
    }
  }

  async runHeartbeatQuery(sql: string): Promise<void> {
    await (await (this.#heartbeatConnection ??= this.#connections.open())).query(sql)
  }

  destroy(): void {
    this.#connections.destroy()
  }

  async #takeSnapshot(server: MysqlServer): Promise<void> {
    const { scope } = this.#task
    const { values, context } = scope
    if (values['snapshot.delay.ms'] > 0) await context.sleep(values['snapshot.delay.ms'])
    const includesRows = !/^(?:no_data|schema_only)$/.test(values['snapshot.mode'])
    const snapshot = new Snapshot(scope, server, this.#emitter, this.#signals)
    await this.#signals.notifications.aroundSnapshot(() => snapshot.take(includesRows))
    this.#task.hasTakenSnapshot = true
    if (values['streaming.delay.ms'] > 0) await context.sleep(values['streaming.delay.ms'])
  }

  /** Starts at the oldest binlog file. */
  async #rewind(server: MysqlServer): Promise<void> {
    const connection = await server.connect()
    const [[file = ''] = []] = await connection.query('SHOW BINARY LOGS')
    connection.close()
    const rest = { position: FIRST_EVENT_POSITION, gtids: null, events: 0, rows: 0, history: null }
    this.#emitter.advance(writeOffset({ file, ...rest }, 0))
    this.#signals.notifications.initial('SKIPPED')
  }

  async #stream(server: MysqlServer): Promise<void> {
    const { scope, serverId } = this.#task
    const offset = this.#emitter.offset ?? {}
    this.#task.firstOffset ??= offset
    // A reconnect keeps the definitions that the task has recovered.
    const discardsHistory =
      scope.values['snapshot.mode'].endsWith('recovery') && offset === this.#task.firstOffset
    const start = { ...readOffset(offset), ...(discardsHistory && { history: null }) }
    const catalog = server.createCatalog()
    if (start.history !== null) catalog.load(start.history)
    const stream = new BinlogStream(scope, server, this.#emitter, this.#signals, catalog, start)
    const source = new MysqlSnapshotSource({
      scope,
      server,
      emitter: this.#emitter,
      signals: this.#signals,
      catalog,
      stream,
    })
    await stream.run(serverId, source, () => void (this.isStreaming = true))
  }
}
