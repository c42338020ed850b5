import { WireError } from '../../../src/base/errors.ts'
import { Reader } from '../../../src/wire/reader.ts'
import { Writer } from '../../../src/wire/writer.ts'
import type { TaskId } from '../../common/task-id.ts'
import { NO_WORK, type Work } from './work.ts'

/** The task number that represents the connector itself. */
const CONNECTOR = -1
/** The size of an entry with an empty name and no tasks. */
const MIN_ENTRY_BYTES = 6

/** Versions by JoinGroup name: 0 is eager, 1 is incremental, and 2 adds signed requests. */
export const ConnectProtocol = { default: 0, compatible: 1, sessioned: 2 } as const

export type ProtocolName = keyof typeof ConnectProtocol
export type ProtocolVersion = (typeof ConnectProtocol)[ProtocolName]

export const AssignmentError = { NONE: 0, CONFIG_MISMATCH: 1 } as const

/** The assignment that a worker receives in SyncGroup. */
export interface WorkerAssignment {
  /** An `AssignmentError`. */
  readonly error: number
  readonly leader: string
  readonly leaderUrl: string
  /** The config offset on which the assignment is based. */
  readonly configOffset: number
  /** The complete assignment in version 0; only newly assigned work in later versions. */
  readonly assigned: Work
  readonly revoked: Work
  /** The delay until the leader reassigns lost work, or 0 if no rebalance is scheduled. */
  readonly delayMs: number
}

/** The metadata that a worker sends in JoinGroup. */
export interface WorkerMetadata {
  /** The worker's advertised REST URL. */
  readonly url: string
  readonly configOffset: number
  /** The worker's current assignment. Version 0 omits it. */
  readonly assignment: WorkerAssignment | null
}

export function encodeMetadata(version: ProtocolVersion, metadata: WorkerMetadata): Buffer {
  const writer = new Writer()
  writer.int16(version)
  writer.string(metadata.url)
  writer.int64(metadata.configOffset)
  if (version > 0) {
    const { assignment } = metadata
    writer.nullableBytes(assignment === null ? null : encodeAssignment(version, assignment))
  }
  return writer.toBuffer()
}

/** Throws `WireError`. */
export function decodeMetadata(bytes: Buffer): WorkerMetadata {
  const reader = new Reader(bytes)
  const version = versionOf(reader)
  const url = reader.string()
  const configOffset = reader.int64()
  const allocation = version > 0 && reader.remaining > 0 ? reader.nullableBytes() : null
  const hasAssignment = allocation !== null && allocation.length > 0
  return { url, configOffset, assignment: hasAssignment ? decodeAssignment(allocation) : null }
}

export function encodeAssignment(version: ProtocolVersion, assignment: WorkerAssignment): Buffer {
  const writer = new Writer()
  writer.int16(version)
  writer.int16(assignment.error)
  writer.string(assignment.leader)
  writer.string(assignment.leaderUrl)
  writer.int64(assignment.configOffset)
  writeWork(writer, assignment.assigned)
  if (version > 0) {
    writeWork(writer, assignment.revoked)
    writer.int32(assignment.delayMs)
  }
  return writer.toBuffer()
}

/** Ignores fields added by newer versions. Throws `WireError`. */
export function decodeAssignment(bytes: Buffer): WorkerAssignment {
  const reader = new Reader(bytes)
  const version = versionOf(reader)
  return {
    error: reader.int16(),
    leader: reader.string(),
    leaderUrl: reader.string(),
    configOffset: reader.int64(),
    assigned: readWork(reader),
    revoked: version > 0 ? readWork(reader) : NO_WORK,
    delayMs: version > 0 && reader.remaining > 0 ? reader.int32() : 0,
  }
}

function versionOf(reader: Reader): number {
  const version = reader.int16()
  if (version < 0) throw new WireError(`Invalid Connect protocol version ${version}`)
  return version
}

/** Writes one entry per connector, with the connector before its tasks. */
function writeWork(writer: Writer, { connectors, tasks }: Work): void {
  const numbers = new Map<string, number[]>(connectors.map((name) => [name, [CONNECTOR]]))
  for (const { connector, task } of tasks) {
    const known = numbers.get(connector)
    if (known === undefined) numbers.set(connector, [task])
    else known.push(task)
  }
  writer.int32(numbers.size)
  for (const [name, list] of numbers) {
    writer.string(name)
    writer.int32(list.length)
    for (const number of list) writer.int32(number)
  }
}

/** Trailing fields may be missing or null. */
function readWork(reader: Reader): Work {
  if (reader.remaining === 0) return NO_WORK
  const connectors: string[] = []
  const tasks: TaskId[] = []
  const count = reader.arrayLength(MIN_ENTRY_BYTES)
  for (let at = 0; at < count; at += 1) {
    const connector = reader.string()
    const size = reader.int32()
    for (let each = 0; each < size; each += 1) {
      const task = reader.int32()
      if (task === CONNECTOR) connectors.push(connector)
      else tasks.push({ connector, task })
    }
  }
  return { connectors, tasks }
}
