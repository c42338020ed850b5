import { describe, expect, it } from 'vitest'
import {
  readBootstrapCredentials,
  readBootstrapFeatures,
  writeBootstrapCheckpoint,
} from '../../../../broker/storage/bootstrap-checkpoint.ts'
import { initialFeatures, NEW_CLUSTER_FEATURES } from '../../../../broker/metadata/features.ts'
import { MemoryDisk } from '../../../../src/real/memory-disk.ts'

const FILE = 'bootstrap.checkpoint'
/** The file that Apache Kafka 4.3.1's storage tool wrote with its defaults. */
const OF_KAFKA = [
  'AAAAAAAAAAAAAABHAAAAAAK2OsTsACAAAAAAAAABogA5wOAAAAGiADnA4P//////////////////AAAAASoAAAAIAAAAAxYAAAAA',
  'AAAAAAAAAAAAAAAAAAAAAQAAAPEAAAAAAh6cPaIAAAAAAAUAAAGiADnBEAAAAaIAOcEQ//////////////////8AAAAGOgAAAAEu',
  'AQwAEW1ldGFkYXRhLnZlcnNpb24AHgAAWgAAAgFOAQwAIWVsaWdpYmxlLmxlYWRlci5yZXBsaWNhcy52ZXJzaW9uAAEAADQAAAQB',
  'KAEMAA5ncm91cC52ZXJzaW9uAAEAADQAAAYBKAEMAA5zaGFyZS52ZXJzaW9uAAEAADgAAAgBLAEMABBzdHJlYW1zLnZlcnNpb24A',
  'AQAAQAAACgE0AQwAFHRyYW5zYWN0aW9uLnZlcnNpb24AAgAAAAAAAAAAAAcAAAA/AAAAAAIQatzOACAAAAAAAAABogA5wRsAAAGi',
  'ADnBG///////////////////AAAAARoAAAAIAAAABAYAAAAA',
].join('')

describe('the bootstrap checkpoint', () => {
  it('round-trips', () => {
    const disk = new MemoryDisk()
    expect(readBootstrapFeatures(disk)).toBeNull()
    const features = new Map([
      ['metadata.version', 30],
      ['transaction.version', 1],
    ])
    writeBootstrapCheckpoint(disk, features, 1000)
    expect(readBootstrapFeatures(disk)).toEqual(features)
    const fewer = new Map([['metadata.version', 30]])
    writeBootstrapCheckpoint(disk, fewer, 1000)
    expect(readBootstrapFeatures(disk)).toEqual(fewer)
  })

  it('reads what the storage tool of Apache Kafka 4.3.1 wrote', () => {
    const disk = new MemoryDisk()
    const file = disk.open(FILE)
    file.append([Buffer.from(OF_KAFKA, 'base64')])
    file.close()
    expect([...(readBootstrapFeatures(disk) ?? [])]).toEqual([
      ['metadata.version', 30],
      ['eligible.leader.replicas.version', 1],
      ['group.version', 1],
      ['share.version', 1],
      ['streams.version', 1],
      ['transaction.version', 2],
    ])
  })

  it('is written as Kafka writes it, except for timestamps', () => {
    const disk = new MemoryDisk()
    const features = new Map([
      ['metadata.version', 30],
      ['eligible.leader.replicas.version', 1],
      ['group.version', 1],
      ['share.version', 1],
      ['streams.version', 1],
      ['transaction.version', 2],
    ])
    writeBootstrapCheckpoint(disk, features, 1000)
    const file = disk.open(FILE)
    const ofKafka = Buffer.from(OF_KAFKA, 'base64')
    const bytes = file.read(0, file.size())
    expect(bytes.length).toBe(ofKafka.length)
    // The records of the second batch, which begin after its header.
    expect(bytes.subarray(144, 336).toString('hex')).toBe(
      ofKafka.subarray(144, 336).toString('hex'),
    )
  })

  it('stores user credentials together with the features', () => {
    const disk = new MemoryDisk()
    expect(readBootstrapCredentials(disk)).toEqual([])
    const features = new Map([['metadata.version', 30]])
    const [salt, storedKey, serverKey] = ['salt', 'stored', 'server'].map((text) =>
      Buffer.from(text),
    )
    const alice = {
      name: 'alice',
      mechanism: 1,
      iterations: 4096,
      salt: salt!,
      storedKey: storedKey!,
      serverKey: serverKey!,
    }
    writeBootstrapCheckpoint(disk, features, 1000, [alice])
    expect(readBootstrapFeatures(disk)).toEqual(features)
    expect(readBootstrapCredentials(disk)).toEqual([alice])
  })

  it('gives a new cluster only the feature levels that Kafkette supports', () => {
    expect([...initialFeatures(NEW_CLUSTER_FEATURES)]).toEqual([
      ['eligible.leader.replicas.version', 1],
      ['transaction.version', 2],
      ['group.version', 1],
      ['share.version', 2],
      ['streams.version', 1],
    ])
    const formatted = new Map([
      ['kraft.version', 1],
      ['transaction.version', 1],
    ])
    expect([...initialFeatures(formatted)]).toEqual([['transaction.version', 1]])
    expect([...initialFeatures(new Map())]).toEqual([])
  })
})
