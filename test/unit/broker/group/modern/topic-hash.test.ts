// Groups that Apache Kafka wrote must keep their epoch. The expected values were computed with
// hash4j, which Kafka uses.
import { describe, expect, it } from 'vitest'
import { TopicHashes } from '../../../../../broker/group/modern/topic-hash.ts'
import type { KnownTopic } from '../../../../../broker/group/topic-directory.ts'
import { BAR_ID, directoryOf, FOO_ID, knownTopic } from '../../../../support/broker/group-world.ts'

const FOO = knownTopic('foo', FOO_ID, 10)
const BAR: KnownTopic = { ...knownTopic('bar', BAR_ID, 3), racksOf: () => ['rück', 'a'] }

describe('the hash of topics', () => {
  it("matches Kafka's, whatever the order of names and racks", () => {
    const hashes = new TopicHashes(directoryOf([FOO, BAR]))
    expect(hashes.groupHash(['foo'])).toBe(-6432938949487153644n)
    expect(hashes.groupHash(['foo', 'bar'])).toBe(-7869495587310158180n)
    expect(hashes.groupHash(new Set(['bar', 'foo']))).toBe(-7869495587310158180n)
  })

  it('matches the records that Apache Kafka 4.3.1 wrote', () => {
    const topic = knownTopic('foo', 'F751aM0sRkewuLgy6Xce5A', 6)
    expect(new TopicHashes(directoryOf([topic])).groupHash(['foo'])).toBe(-5215883376717983344n)
    const two = [
      knownTopic('foo', 'BIHHRDX3RK23GkrrEkqJ1Q', 6),
      knownTopic('bar', 'vPDwgARuTSiKs1kVhBE6bw', 2),
    ]
    expect(new TopicHashes(directoryOf(two)).groupHash(['foo', 'bar'])).toBe(4298352069277592139n)
  })

  it('leaves out topics that do not exist, and is 0 without any', () => {
    const hashes = new TopicHashes(directoryOf([FOO]))
    expect(hashes.groupHash(['foo', 'gone'])).toBe(hashes.groupHash(['foo']))
    expect(hashes.groupHash(['gone'])).toBe(0n)
  })

  it('is computed again when the topic has changed', () => {
    const topics = [FOO]
    const hashes = new TopicHashes(directoryOf(topics))
    const before = hashes.groupHash(['foo'])
    topics[0] = { ...FOO, partitionCount: 11 }
    expect(hashes.groupHash(['foo'])).toBe(before)
    hashes.invalidate('foo')
    expect(hashes.groupHash(['foo'])).not.toBe(before)
  })
})
