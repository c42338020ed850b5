import { describe, expect, it } from 'vitest'
import { DirectoryId } from '../../../../../broker/metadata/directory-id.ts'
import type { PartitionState } from '../../../../../broker/metadata/image.ts'
import { writePartitionMetadata } from '../../../../../broker/log/partition-metadata.ts'
import { Checkpoints } from '../../../../../broker/replica/log-manager/checkpoints.ts'
import { LogDirectories } from '../../../../../broker/replica/log-manager/log-directories.ts'
import { LogPlacement } from '../../../../../broker/replica/log-manager/log-placement.ts'
import { MemoryDisk } from '../../../../../src/real/memory-disk.ts'
import { SimWorld } from '../../../../../src/sim/sim-world.ts'

const TOPIC_ID = 'TopicAAAAAAAAAAAAAAAAA'
const [A, B, C] = ['A', 'B', 'C'].map((name) => `Directory${name}AAAAAAAAAAAA`) as [
  string,
  string,
  string,
]

function stateOf(directory: string): PartitionState {
  return {
    topic: 't',
    topicId: TOPIC_ID,
    partition: 0,
    replicas: [2, 1],
    isr: [1],
    leader: 1,
    leaderEpoch: 0,
    partitionEpoch: 0,
    leaderRecoveryState: 0,
    addingReplicas: [],
    removingReplicas: [],
    elr: [],
    lastKnownElr: [],
    directories: [DirectoryId.UNASSIGNED, directory],
  }
}

/** Directories a, b and c of broker 1, with `counts` logs in each. */
function setUp(counts: readonly number[] = [0, 0, 0], offline: readonly string[] = []) {
  const { store, events } = new SimWorld({ seed: 1 }).node('a').ports
  const disks = new Map([A, B, C].map((id) => [id, new MemoryDisk()]))
  const directories = new LogDirectories(
    [A, B, C].map((id) => ({
      path: id,
      opened: offline.includes(id) ? null : { id, disk: disks.get(id)!, isCleanStart: true },
    })),
    events,
  )
  const placement = new LogPlacement({
    brokerId: 1,
    directories,
    checkpoints: new Checkpoints(store),
    countIn: (directory) => counts[directories.all.indexOf(directory)] ?? 0,
  })
  const put = (id: string, folder = 't-0', topicId = TOPIC_ID): void => {
    writePartitionMetadata(disks.get(id)!, folder, topicId)
  }
  const names = (id: string): readonly string[] => disks.get(id)!.list('')
  const placeOf = (directory: string, mayBeHere = true): string | null => {
    const place = placement.placeOf(stateOf(directory), mayBeHere)
    return place === null ? null : `${place.directory.id} ${place.exists}`
  }
  return { placement, directories, put, placeOf, names }
}

describe('LogPlacement', () => {
  it('puts a new log in the directory with the fewest logs, and in the first on a tie', () => {
    expect(setUp([1, 0, 0]).placeOf(DirectoryId.UNASSIGNED)).toBe(`${B} false`)
    expect(setUp([2, 2, 1]).placeOf(DirectoryId.UNASSIGNED)).toBe(`${C} false`)
    expect(setUp().placeOf(DirectoryId.MIGRATING)).toBe(`${A} false`)
  })

  it('prefers a requested directory to the one in the metadata', () => {
    const { placement, directories, placeOf } = setUp()
    expect(placeOf(C)).toBe(`${C} false`)
    placement.prefer('t-0', directories.byPath(B)!)
    expect(placeOf(C)).toBe(`${B} false`)
    expect(placeOf(C)).toBe(`${C} false`)
  })

  it('finds an existing log, even in another directory than the metadata names', () => {
    const { put, placeOf } = setUp()
    put(B)
    expect(placeOf(DirectoryId.UNASSIGNED)).toBe(`${B} true`)
    expect(placeOf(C)).toBe(`${B} true`)
  })

  it('follows the metadata for a log in two directories, and fails if it names neither', () => {
    const { put, placeOf } = setUp()
    put(A)
    put(B)
    expect(placeOf(B)).toBe(`${B} true`)
    expect(() => placeOf(C)).toThrow(`found in both ${A} and ${B}`)
  })

  it('uses the future log after a kill between the two renames of a move', () => {
    const { put, placeOf, names } = setUp()
    put(A, `t-0.${'a'.repeat(32)}-delete`)
    put(B, `t-0.${'b'.repeat(32)}-future`)
    expect(placeOf(A)).toBe(`${B} true`)
    expect(names(B)).toEqual(['t-0'])
  })

  it('does not use a future log if no old log was renamed, or if it belongs to another topic', () => {
    const alone = setUp()
    alone.put(B, `t-0.${'b'.repeat(32)}-future`)
    expect(alone.placeOf(A)).toBe(`${A} false`)
    const other = setUp()
    other.put(A, `t-0.${'a'.repeat(32)}-delete`)
    other.put(B, `t-0.${'b'.repeat(32)}-future`, 'OtherTopicAAAAAAAAAAAA')
    expect(other.placeOf(A)).toBe(`${A} false`)
  })

  it('does not create a log that may exist in an offline directory', () => {
    const { placeOf, put } = setUp([0, 0, 0], [C])
    expect(placeOf(C)).toBeNull()
    expect(placeOf(DirectoryId.UNASSIGNED)).toBeNull()
    expect(placeOf(DirectoryId.UNASSIGNED, false)).toBe(`${A} false`)
    expect(placeOf(B)).toBe(`${B} false`)
    put(A)
    // The copy in A is stale, because the metadata assigns the replica to the offline directory.
    expect(placeOf(C)).toBeNull()
    expect(placeOf(DirectoryId.UNASSIGNED)).toBe(`${A} true`)
  })
})
