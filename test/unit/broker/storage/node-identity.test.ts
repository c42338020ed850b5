import { describe, expect, it } from 'vitest'
import {
  claimDirectory,
  writeCleanShutdownFile,
  syncClaim,
  takeCleanShutdownFile,
} from '../../../../broker/storage/node-identity.ts'
import { MemoryDisk } from '../../../../src/real/memory-disk.ts'
import { NodeRandom } from '../../../../src/real/node-random.ts'

const random = new NodeRandom()
const WANTED = { clusterId: 'AAECAwQFBgcICQoLDA0ODw', nodeId: 2 }
const META = 'meta.properties'

function write(disk: MemoryDisk, path: string, text: string): void {
  const file = disk.open(path)
  file.truncate(0)
  file.append([Buffer.from(text)])
  file.close()
}

function textOf(disk: MemoryDisk, path: string): string {
  const file = disk.open(path)
  const text = file.read(0, file.size()).toString()
  file.close()
  return text
}

describe('claimDirectory', () => {
  it('writes the identity of a new directory as Kafka does, and reads it back', () => {
    const disk = new MemoryDisk()
    const first = claimDirectory(disk, random, WANTED)
    expect(textOf(disk, META)).toBe(
      `#\nversion=1\ncluster.id=${WANTED.clusterId}\nnode.id=2\ndirectory.id=${first.directoryId}\n`,
    )
    expect(claimDirectory(disk, random, WANTED)).toEqual(first)
  })

  it('reads what Apache Kafka wrote, in another order and with a date', () => {
    const disk = new MemoryDisk()
    const directoryId = 'oCkR2fHbQ7Wd8KLpZ0sV3g'
    const lines = ['#Sat Nov 21 10:00:00 UTC 2026', `directory.id=${directoryId}`, 'node.id = 2']
    write(disk, META, [...lines, 'version=1', `cluster.id=${WANTED.clusterId}`, ''].join('\r\n'))
    expect(claimDirectory(disk, random, WANTED)).toEqual({ ...WANTED, directoryId })
  })

  it('treats an empty file left by a power loss as unclaimed', () => {
    const disk = new MemoryDisk()
    write(disk, META, '')
    claimDirectory(disk, random, WANTED)
    expect(textOf(disk, META)).toMatch(/^node.id=2$/m)
  })

  it('rejects the directory of another cluster or node, and an invalid id', () => {
    const disk = new MemoryDisk()
    const { directoryId } = claimDirectory(disk, random, WANTED)
    const other = 'EBESExQVFhcYGRobHB0eHw'
    expect(() => claimDirectory(disk, random, { ...WANTED, clusterId: other })).toThrow(
      `The data directory belongs to cluster ${WANTED.clusterId}, but this node is in cluster ${other}`,
    )
    expect(() => claimDirectory(disk, random, { ...WANTED, nodeId: 3 })).toThrow(
      'The data directory belongs to node 2, but node.id is 3',
    )
    write(disk, META, textOf(disk, META).replace(directoryId, 'nonsense'))
    expect(() => claimDirectory(disk, random, WANTED)).toThrow('directory.id "nonsense" is not')
  })

  it('reports when the claim is durable', () => {
    const disk = new MemoryDisk()
    claimDirectory(disk, random, WANTED)
    return new Promise<void>((resolve) => {
      syncClaim(disk, (error) => {
        expect(error).toBeNull()
        resolve()
      })
    })
  })
})

describe('the clean shutdown file', () => {
  it('is read once, with the epoch of the broker that left it', () => {
    const disk = new MemoryDisk()
    expect(takeCleanShutdownFile(disk)).toBeNull()
    writeCleanShutdownFile(disk, 17)
    expect(JSON.parse(textOf(disk, '.kafka_cleanshutdown'))).toEqual({
      version: 0,
      brokerEpoch: 17,
    })
    expect(takeCleanShutdownFile(disk)).toBe(17)
    expect(takeCleanShutdownFile(disk)).toBeNull()
  })

  it('counts even without a readable epoch', () => {
    const disk = new MemoryDisk()
    write(disk, '.kafka_cleanshutdown', '')
    expect(takeCleanShutdownFile(disk)).toBe(-1)
  })
})
