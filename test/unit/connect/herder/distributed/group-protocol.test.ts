// Checks compatibility with Java workers, using bytes that Kafka's classes serialized.
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import {
  decodeAssignment,
  decodeMetadata,
  encodeAssignment,
  encodeMetadata,
  type WorkerAssignment,
} from '../../../../../connect/herder/distributed/group-protocol.ts'
import { NO_WORK } from '../../../../../connect/herder/distributed/work.ts'

const { codec } = JSON.parse(
  readFileSync(new URL('../../../../vectors/connect-group.json', import.meta.url), 'utf8'),
) as { readonly codec: Readonly<Record<string, string>> }

const full: WorkerAssignment = {
  error: 0,
  leader: 'leader-1',
  leaderUrl: 'http://h:8083/',
  configOffset: 7,
  assigned: {
    connectors: ['a'],
    tasks: [
      { connector: 'a', task: 0 },
      { connector: 'a', task: 2 },
      { connector: 'b', task: 1 },
    ],
  },
  revoked: { connectors: ['c'], tasks: [{ connector: 'c', task: 0 }] },
  delayMs: 1234,
}
const complete: WorkerAssignment = { ...full, revoked: NO_WORK, delayMs: 0 }
const rejected: WorkerAssignment = { ...complete, error: 1, assigned: NO_WORK }
const url = 'http://w:8083/'

describe('the protocol of a group of workers', () => {
  it.each([
    ['assignment0', 0, complete],
    ['assignment1', 1, full],
    ['assignment2', 2, rejected],
  ] as const)('has %s as Kafka has it', (name, version, assignment) => {
    const bytes = Buffer.from(codec[name]!, 'hex')
    expect(encodeAssignment(version, assignment).toString('hex')).toBe(codec[name])
    expect(decodeAssignment(bytes)).toEqual(assignment)
  })

  it.each([
    ['metadata0', 0, { url, configOffset: 5, assignment: null }],
    ['metadata1', 1, { url, configOffset: 5, assignment: full }],
    ['metadata2', 2, { url, configOffset: -1, assignment: null }],
  ] as const)('has %s as Kafka has it', (name, version, metadata) => {
    expect(encodeMetadata(version, metadata).toString('hex')).toBe(codec[name])
    expect(decodeMetadata(Buffer.from(codec[name]!, 'hex'))).toEqual(metadata)
  })
})
