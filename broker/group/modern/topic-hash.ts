import { uuidToBytes } from '../../../src/base/uuid.ts'
import { xxh3 } from '#xxhash'
import type { KnownTopic, TopicDirectory } from '../topic-directory.ts'

/** Kafka increments this when it changes the hashed fields. */
const TOPIC_HASH_VERSION = 0

/**
 * Computes and caches the metadata hashes in group records. A hash covers everything that affects
 * assignment: the topic ID, name, partitions and racks.
 */
export class TopicHashes {
  readonly #topics: TopicDirectory
  readonly #byName = new Map<string, bigint>()

  constructor(topics: TopicDirectory) {
    this.#topics = topics
  }

  /** Invalidates the hash of a changed or deleted topic. */
  invalidate(name: string): void {
    this.#byName.delete(name)
  }

  /** The combined hash of the topics in `names` that exist, or 0 if none does. */
  groupHash(names: Iterable<string>): bigint {
    const hashes = [...names].sort().flatMap((name) => {
      const topic = this.#topics.byName(name)
      return topic === null ? [] : [this.#topicHash(topic)]
    })
    if (hashes.length === 0) return 0n
    const bytes = Buffer.alloc(hashes.length * 8)
    for (const [index, hash] of hashes.entries()) bytes.writeBigUInt64LE(hash, index * 8)
    return BigInt.asIntN(64, xxh3(bytes))
  }

  #topicHash(topic: KnownTopic): bigint {
    const known = this.#byName.get(topic.name)
    if (known !== undefined) return known
    const hash = xxh3(hashedBytes(topic))
    this.#byName.set(topic.name, hash)
    return hash
  }
}

/**
 * The input to Kafka's hash: little-endian numbers, and UTF-16 strings followed by their length.
 */
function hashedBytes(topic: KnownTopic): Buffer {
  const { id, name, partitionCount } = topic
  const parts = [Buffer.from([TOPIC_HASH_VERSION]), swappedHalves(uuidToBytes(id)), textBytes(name)]
  parts.push(intBytes(partitionCount))
  for (let partition = 0; partition < partitionCount; partition += 1) {
    parts.push(intBytes(partition))
    for (const rack of topic.racksOf(partition).toSorted()) {
      parts.push(intBytes(rack.length), textBytes(rack))
    }
  }
  return Buffer.concat(parts)
}

function swappedHalves(uuid: Buffer): Buffer {
  return Buffer.from(uuid).swap64()
}

function textBytes(text: string): Buffer {
  return Buffer.concat([Buffer.from(text, 'utf16le'), intBytes(text.length)])
}

function intBytes(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32LE(value)
  return bytes
}
