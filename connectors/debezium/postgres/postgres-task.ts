import type { Client } from 'pg'
import { ConnectError, type SourceMap, type SourceTask } from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { clearTimeout, setTimeout } from '../../../src/real/system-timers.ts'
import { hasDriverCode } from '../../common/driver-errors.ts'
import { requireDrivers } from '../../common/drivers.ts'
import { isPostgresUnavailable, quotePostgresName } from '../../databases/postgres.ts'
import { CaptureTask, type CaptureSession } from '../common/capture-task.ts'
import type { ChangeEmitter } from '../common/change-emitter.ts'
import { checkGuardrail } from '../common/guardrail.ts'
import { Reselector } from '../common/reselector.ts'
import type { Signals } from '../signals/signals.ts'
import { CaptureScope } from './capture-scope.ts'
import { Catalog, listTables, selectRow } from './catalog.ts'
import { PostgresChangeStream } from './change-stream.ts'
import { PostgresConnections } from './connections.ts'
import { formatLsn, parseOffset } from './offsets.ts'
import {
  describeUnpublishedTables,
  noTablesMessage,
  preparePublication,
  publicationName,
  setReplicaIdentities,
} from './publication.ts'
import { createSlot, dropSlot, findSlot, SlotInUseError, type Slot } from './replication-slot.ts'
import { ReplicationStream } from './replication-stream.ts'
import { PostgresRowReader } from './row-reader.ts'
import { checkForGap, isSnapshotDue, policyOf } from './snapshot-policy.ts'
import { PostgresSnapshotSource } from './snapshot-source.ts'
import { takeSnapshot } from './snapshot.ts'

interface Server {
  readonly version: number
  readonly walLevel: string
  readonly senderTimeoutMs: number
  readonly moneyScale: number
  readonly isStandby: boolean
  /** The end of the WAL that the server has written or replayed. */
  readonly lsn: number
}

const SERVER = `SELECT current_setting('server_version_num')::int AS version,
  current_setting('wal_level') AS "walLevel", scale(0::money::numeric) AS "moneyScale",
  (SELECT setting::int FROM pg_settings WHERE name = 'wal_sender_timeout') AS "senderTimeoutMs",
  pg_is_in_recovery() AS "isStandby",
  CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END
    - '0/0' AS lsn`
const UNDEFINED_OBJECT = '42704'
const OBJECT_IN_USE = '55006'
const STOP_TIMEOUT_MS = 2000

/** The server ended replication without an error, as it does when it shuts down. */
class StreamEndedError extends ConnectError {}

export function createPostgresTask(): SourceTask {
  return new CaptureTask((properties, context) => {
    requireDrivers('The PostgreSQL connector', ['pg'])
    const scope = CaptureScope.forTask(properties, context)
    const reader = new PostgresRowReader(scope.values)
    return {
      connector: 'postgresql',
      values: scope.shared,
      postProcessor: new Reselector(properties, scope.tables, reader, context),
      createSession: (emitter, signals) => new PostgresSession(scope, emitter, signals),
      isRetriable: (error) =>
        isPostgresUnavailable(error) ||
        error instanceof StreamEndedError ||
        error instanceof SlotInUseError ||
        hasDriverCode(error, OBJECT_IN_USE),
    }
  })
}

class PostgresSession implements CaptureSession {
  readonly #scope: CaptureScope
  readonly #emitter: ChangeEmitter
  readonly #signals: Signals
  readonly #connections: PostgresConnections
  /** The connections for dropping the slot, because a failure has already destroyed the others. */
  #stopConnections: PostgresConnections | null = null
  #client: Client | null = null
  #replication: Client | null = null
  #stream: ReplicationStream | null = null
  #ownsSlot = false

  constructor(scope: CaptureScope, emitter: ChangeEmitter, signals: Signals) {
    this.#scope = scope
    this.#emitter = emitter
    this.#signals = signals
    this.#connections = new PostgresConnections(scope.values)
  }

  get isStreaming(): boolean {
    return this.#stream !== null
  }

  async run(onConnected: () => void): Promise<void> {
    const scope = this.#scope
    const emitter = this.#emitter
    const signals = this.#signals
    const { notifications } = signals
    const { values, context } = scope
    const policy = policyOf(values)
    const stored = emitter.offset === null ? null : parseOffset(emitter.offset)
    let needsSnapshot = isSnapshotDue(scope, stored)
    if (needsSnapshot) await context.sleep(values['snapshot.delay.ms'])
    const client = (this.#client = await this.#connections.openForQueries())
    const server = await selectRow<Server>(client, SERVER)
    const catalog = await Catalog.open(client, scope, server.moneyScale)
    const snapshot = async (lsn: number, exportedName: string | null): Promise<void> => {
      const options = { client, catalog, scope, emitter, signals }
      await notifications.aroundSnapshot(() => takeSnapshot(options, lsn, exportedName))
      scope.hasTakenSnapshot = true
    }
    if (!policy.streams) {
      onConnected()
      if (needsSnapshot) await snapshot(server.lsn, null)
      else notifications.initial('SKIPPED')
      return this.destroy()
    }
    const found = await findSlot(client, values)
    onConnected()
    await this.#prepareTables(client, server)
    const replication = (this.#replication = await this.#connections.openForReplication())
    const hasGap =
      stored !== null && checkForGap(scope, stored, found, server.isStandby ? null : server.lsn)
    needsSnapshot ||= hasGap && policy.afterGap
    this.#ownsSlot = true
    if (found?.isLost === true) await dropSlot(replication, values['slot.name'])
    const isFailover = values['slot.failover'] && server.version >= 170_000
    const slot =
      found?.isLost === false
        ? found
        : await createSlot(replication, values['slot.name'], isFailover)
    // An existing slot is streamed from its old position even after a new snapshot. Otherwise rows
    // that were delivered earlier and deleted since would never get their delete events.
    const resumed = slot === found && !hasGap ? stored : null
    const lastCommitLsn = resumed?.commitLsn ?? null
    const lsn = Math.max(lastCommitLsn ?? 0, slot.confirmedLsn)
    const progress = needsSnapshot ? null : (resumed?.progress ?? null)
    if (needsSnapshot) {
      await snapshot(lsn, slot.exportedSnapshot)
      await context.sleep(values['streaming.delay.ms'])
    } else notifications.initial('SKIPPED')
    const changes = new PostgresChangeStream(scope, catalog, emitter, signals, {
      lsn,
      lastCommitLsn,
      progress,
    })
    const stream = this.#startReplication(replication, server, slot, lsn)
    const source = new PostgresSnapshotSource(
      { scope, emitter, signals, catalog, changes },
      this.#connections,
    )
    for await (const messages of signals.interleave(source, stream)) {
      // A failed heartbeat query ends the session, and its successor reads these messages again.
      if (this.#connections.isDestroyed) return
      this.#stream = stream
      await changes.process(messages)
      await emitter.queue.whenSpace()
    }
    throw new StreamEndedError('PostgreSQL ended the replication stream')
  }

  async runHeartbeatQuery(sql: string): Promise<void> {
    try {
      await this.#client?.query(sql)
    } catch (error) {
      if (isPostgresUnavailable(error)) throw error
      this.#scope.warnOnce(`heartbeat.action.query failed: ${messageOf(error)}`)
    }
  }

  committed(offset: SourceMap): void {
    const { 'lsn.flush.mode': mode, 'flush.lsn.source': flushes } = this.#scope.values
    if (mode === 'manual' || !flushes || this.#stream === null) return
    const lsn = parseOffset(offset).commitLsn ?? 0
    // An offset from before a restore stays stored until a record replaces it.
    const readLsn = parseOffset(this.#emitter.offset ?? offset).commitLsn ?? 0
    if (lsn <= readLsn) this.#stream.confirm(lsn)
  }

  async stop(): Promise<void> {
    const { values, context } = this.#scope
    const connections = (this.#stopConnections = new PostgresConnections(values))
    const timer = setTimeout(() => this.destroy(), STOP_TIMEOUT_MS)
    try {
      await Promise.all([this.#replication?.end(), this.#client?.end()])
      if (!values['slot.drop.on.stop'] || !this.#ownsSlot) return
      await dropSlot(await connections.openForReplication(), values['slot.name'])
    } catch (error) {
      if (hasDriverCode(error, UNDEFINED_OBJECT)) return
      context.warn(`Cannot drop slot "${values['slot.name']}": ${messageOf(error)}`)
    } finally {
      clearTimeout(timer)
    }
  }

  destroy(): void {
    this.#connections.destroy()
    this.#stopConnections?.destroy()
  }

  async #prepareTables(client: Client, { walLevel }: Server): Promise<void> {
    const scope = this.#scope
    if (walLevel !== 'logical') {
      throw new ConnectError(
        `PostgreSQL has wal_level=${walLevel}. Set wal_level=logical and restart it.`,
      )
    }
    const captured = (await listTables(client)).filter((table) => scope.includes(table))
    await checkGuardrail(scope.values, scope.context, () => captured.length)
    await setReplicaIdentities(client, scope.values, captured)
    await preparePublication(client, scope.values, captured)
    const warning =
      captured.length === 0
        ? noTablesMessage(scope.values)
        : await describeUnpublishedTables(client, scope.values, captured)
    if (warning !== null) scope.warnOnce(warning)
  }

  #startReplication(client: Client, server: Server, slot: Slot, lsn: number): ReplicationStream {
    const { values } = this.#scope
    const publication = quotePostgresName(publicationName(values)).replaceAll("'", "''")
    const options = [`proto_version '1'`, `publication_names '${publication}'`]
    if (server.version >= 140_000) options.push("messages 'true'")
    const command = `START_REPLICATION SLOT "${values['slot.name']}" LOGICAL ${formatLsn(lsn)} (${options.join(', ')})`
    const intervalMs = Math.min(
      values['status.update.interval.ms'],
      server.senderTimeoutMs / 4 || Infinity,
    )
    return client.query(new ReplicationStream(client, command, slot.confirmedLsn, intervalMs))
  }
}
