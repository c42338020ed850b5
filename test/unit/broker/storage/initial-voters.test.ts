import { describe, expect, it } from 'vitest'
import { VoterSet } from '../../../../broker/controller/quorum/voter-set.ts'
import {
  readBootstrapFeatures,
  readInitialVoters,
  writeInitialVoters,
} from '../../../../broker/storage/bootstrap-checkpoint.ts'
import { MemoryDisk } from '../../../../src/real/memory-disk.ts'
import { ControlType, controlTypeOf } from '../../../../src/wire/control-record.ts'
import { forEachBatch, readRecords } from '../../../../src/wire/record-batch.ts'

const FILE = '__cluster_metadata-0/00000000000000000000-0000000000.checkpoint'
const kraftVersions = { minSupportedVersion: 0, maxSupportedVersion: 1 }
const VOTERS = [
  {
    id: 1,
    directoryId: 'inX6JFLySPiFTUt0vbQiQA',
    endpoints: [{ name: 'CONTROLLER', host: '127.0.0.1', port: 41_193 }],
    kraftVersions,
  },
  {
    id: 2,
    directoryId: 'CQ93zO6mQfm0Gv0AgLSQrQ',
    endpoints: [{ name: 'CONTROLLER', host: '::1', port: 9093 }],
    kraftVersions,
  },
]

describe('the initial voters checkpoint', () => {
  it('round-trips', () => {
    const disk = new MemoryDisk()
    expect(readInitialVoters(disk)).toBeNull()
    writeInitialVoters(disk, new VoterSet(VOTERS), 1000)
    expect(readInitialVoters(disk)?.all).toEqual(VOTERS)
  })

  it('is built of the control records that Kafka writes, in two batches', () => {
    const disk = new MemoryDisk()
    writeInitialVoters(disk, new VoterSet(VOTERS), 1000)
    const file = disk.open(FILE)
    const bytes = file.read(0, file.size())
    const found: (readonly [number, readonly number[]])[] = []
    forEachBatch(bytes, ({ baseOffset, isControl }, position) => {
      expect(isControl).toBe(true)
      found.push([baseOffset, readRecords(bytes, position).map(controlTypeOf)])
    })
    const { SNAPSHOT_HEADER, KRAFT_VERSION, KRAFT_VOTERS, SNAPSHOT_FOOTER } = ControlType
    expect(found).toEqual([
      [0, [SNAPSHOT_HEADER, KRAFT_VERSION, KRAFT_VOTERS]],
      [3, [SNAPSHOT_FOOTER]],
    ])
  })

  it('reads what the storage tool of Apache Kafka 4.3.1 wrote', () => {
    const disk = new MemoryDisk()
    const file = disk.open(FILE)
    file.append([Buffer.from(RECORDED, 'base64')])
    file.close()
    expect(readInitialVoters(disk)?.all).toEqual([VOTERS[0]])
  })

  it('reads the feature levels that Apache Kafka 4.4.0 wrote for a static quorum', () => {
    const disk = new MemoryDisk()
    const file = disk.open(FILE)
    file.append([Buffer.from(RECORDED_STATIC, 'base64')])
    file.close()
    expect(readInitialVoters(disk)).toBeNull()
    expect(readBootstrapFeatures(disk)).toEqual(new Map([['metadata.version', 21]]))
  })

  it('does not treat a corrupt file as empty', () => {
    const disk = new MemoryDisk()
    disk.open(FILE).close()
    expect(() => readInitialVoters(disk)).toThrow('is corrupt')
  })
})

/** The output of `format --standalone` for node 1 with CONTROLLER://127.0.0.1:41193. */
const RECORDED =
  'AAAAAAAAAAAAAACaAAAAAAIEFjYKACAAAAACAAABof94COYAAAGh/3gI5v//////////////////AAAAAyoAAAAIAAAAAxYAAAAA' +
  'AaH/eAjIAAAeAAACCAAAAAUKAAAAAQAAggEAAAQIAAAABm4AAAIAAAABinX6JFLySPiFTUt0vbQiQAILQ09OVFJPTExFUgoxMjcu' +
  'MC4wLjGg6QAAAAABAAAAAAAAAAAAAAADAAAAPwAAAAAC4JhJnAAgAAAAAAAAAaH/eAkdAAABof94CR3//////////////////wAA' +
  'AAEaAAAACAAAAAQGAAAAAA=='

/** The output of `format --release-version 3.9` with controller.quorum.voters. */
const RECORDED_STATIC =
  'AAAAAAAAAAAAAABHAAAAAAJtHVLgACAAAAAAAAABovaAvaAAAAGi9oC9oP//////////////////AAAAASoAAAAIAAAA' +
  'AxYAAAAAAaL2gL0LAAAAAAAAAAAAAQAAAE8AAAAAAv40a20AAAAAAAAAAAGi9oC+QwAAAaL2gL5D////////////////' +
  '//8AAAABOgAAAAEuAQwAEW1ldGFkYXRhLnZlcnNpb24AFQAAAAAAAAAAAAIAAAA/AAAAAAI6O3SOACAAAAAAAAABovaA' +
  'vk8AAAGi9oC+T///////////////////AAAAARoAAAAIAAAABAYAAAAA'
