// Replays a log that Apache Kafka wrote into a shard.
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { dumpOfReplay } from '../../../../../broker/group/group-dump.ts'

const VECTOR = new URL('../../../../vectors/consumer-group-log.json', import.meta.url)

it('loads a consumer group from a log that Apache Kafka wrote', () => {
  const { log } = JSON.parse(readFileSync(VECTOR, 'utf8')) as { readonly log: string }
  const bytes = Buffer.from(log, 'base64')
  const dump = dumpOfReplay((offset) => (offset === 0 ? bytes : Buffer.alloc(0)), 0, 1_000_000)
  expect(dump.trimEnd().split('\n')).toMatchInlineSnapshot(`
    [
      "consumer group "g" epoch 4 hash 4298352069277592139 target 4 at 1797559781779",
      "target "g" "OyJ8jSVKSbKw2sajxIoneg" BIHHRDX3RK23GkrrEkqJ1Q:2,3 vPDwgARuTSiKs1kVhBE6bw:0,1",
      "target "g" "m277hYtiQvSng5PVMLs7mA" BIHHRDX3RK23GkrrEkqJ1Q:4,5",
      "target "g" "wz6aLvuuRaWJELdr91bBSQ" BIHHRDX3RK23GkrrEkqJ1Q:0,1",
      "member "g" "OyJ8jSVKSbKw2sajxIoneg" [["clientHost","/127.0.0.1"],["clientId","consumer"],["instanceId",null],["memberEpoch",4],["memberId","OyJ8jSVKSbKw2sajxIoneg"],["previousMemberEpoch",4],["rackId",null],["rebalanceTimeoutMs",300000],["serverAssignor",null],["state","stable"],["subscribedTopicRegex","ba.|foo"]] [] owns BIHHRDX3RK23GkrrEkqJ1Q:2@4 BIHHRDX3RK23GkrrEkqJ1Q:3@4 vPDwgARuTSiKs1kVhBE6bw:0@4 vPDwgARuTSiKs1kVhBE6bw:1@4 gives up  [null,null]",
      "member "g" "m277hYtiQvSng5PVMLs7mA" [["clientHost","/127.0.0.1"],["clientId","classic"],["instanceId",null],["memberEpoch",4],["memberId","m277hYtiQvSng5PVMLs7mA"],["previousMemberEpoch",4],["rackId",null],["rebalanceTimeoutMs",300000],["serverAssignor",null],["state","stable"],["subscribedTopicRegex",""]] ["foo"] owns BIHHRDX3RK23GkrrEkqJ1Q:4@4 BIHHRDX3RK23GkrrEkqJ1Q:5@4 gives up  [45000,["cooperative-sticky:0003000000010003666f6f00000004000000040000000000000004ffff"]]",
      "member "g" "wz6aLvuuRaWJELdr91bBSQ" [["clientHost","/127.0.0.1"],["clientId","consumeri"],["instanceId","i"],["memberEpoch",4],["memberId","wz6aLvuuRaWJELdr91bBSQ"],["previousMemberEpoch",2],["rackId",null],["rebalanceTimeoutMs",300000],["serverAssignor","range"],["state","stable"],["subscribedTopicRegex",""]] ["foo"] owns BIHHRDX3RK23GkrrEkqJ1Q:0@2 BIHHRDX3RK23GkrrEkqJ1Q:1@2 gives up  [null,null]",
      "regex "g" "ba.|foo" ["bar","foo"] 248 at 1797559781207",
      "offset "g" "bar" 0 0 epoch -1 "" at 1797559799069 until -1 vPDwgARuTSiKs1kVhBE6bw record 42",
      "offset "g" "bar" 1 0 epoch -1 "" at 1797559799069 until -1 vPDwgARuTSiKs1kVhBE6bw record 41",
      "offset "g" "foo" 0 3 epoch -1 "m" at 1797559802248 until -1 BIHHRDX3RK23GkrrEkqJ1Q record 47",
      "offset "g" "foo" 1 0 epoch -1 "" at 1797559798069 until -1 BIHHRDX3RK23GkrrEkqJ1Q record 40",
      "offset "g" "foo" 2 0 epoch -1 "" at 1797559799069 until -1 BIHHRDX3RK23GkrrEkqJ1Q record 43",
      "offset "g" "foo" 3 0 epoch -1 "" at 1797559799069 until -1 BIHHRDX3RK23GkrrEkqJ1Q record 44",
      "offset "g" "foo" 4 0 epoch -1 "" at 1797559799421 until -1 BIHHRDX3RK23GkrrEkqJ1Q record 45",
      "offset "g" "foo" 5 0 epoch -1 "" at 1797559799421 until -1 BIHHRDX3RK23GkrrEkqJ1Q record 46",
    ]
  `)
})
