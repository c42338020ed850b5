// Apache Kafka wrote the log in the vector when it received the same requests, from the first
// join to the deletion.
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { TARGET } from '../../../../../broker/group/streams/streams-records.ts'
import { resolveRules } from '../../../../../broker/release/rules.ts'
import { coordinatorKeyType } from '../../../../../src/wire/coordinator-record.ts'
import { deleteGroupsApi } from '../../../../../src/wire/messages/42-delete-groups.ts'
import {
  batchSizeBytes,
  readRecords,
  type DecodedRecord,
} from '../../../../../src/wire/record-batch.ts'
import { knownTopic } from '../../../../support/broker/group-world.ts'
import { StreamsWorld, thread } from '../../../../support/broker/streams-world.ts'

/** The version and the assignment epoch. The assignment timestamp follows. */
const TARGET_PREFIX_BYTES = 6

function hexOf({ key, value }: DecodedRecord): string {
  const isTarget = coordinatorKeyType(key!) === TARGET.key.apiKey
  const compared = isTarget ? value?.subarray(0, TARGET_PREFIX_BYTES) : value
  return `${key!.toString('hex')} ${compared?.toString('hex') ?? 'tombstone'}`
}

it.each(['4.3', '4.4'] as const)('writes the same records as Apache Kafka %s', (release) => {
  const vector = new URL(`../../../../vectors/streams-group-log-${release}.json`, import.meta.url)
  const { topicIds, log } = JSON.parse(readFileSync(vector, 'utf8')) as {
    readonly topicIds: Readonly<Record<string, string>>
    readonly log: string
  }
  const world = new StreamsWorld({
    config: { rules: resolveRules(release) },
    properties: { 'group.streams.num.standby.replicas': '1' },
  })
  world.setTopics(...Object.entries(topicIds).map(([name, id]) => knownTopic(name, id, 4)))
  const clientTags = [{ key: 'zone', value: 'z' }]
  const [a, b] = [thread('a', { userEndpoint: { host: 'a', port: 1 }, clientTags }), thread('b')]
  world.settle(a, b)
  world.beat(a, { memberEpoch: -1 })
  world.settle(b)
  world.beat(b, { memberEpoch: -1 })
  world.call(deleteGroupsApi, 2, { groupsNames: ['g'] }, (groups, ...rest) =>
    groups.deleteGroups(...rest),
  )

  const bytes = Buffer.from(log, 'base64')
  const expected: DecodedRecord[] = []
  for (let at = 0; at < bytes.length; at += batchSizeBytes(bytes, at)) {
    expected.push(...readRecords(bytes, at))
  }
  expect(world.log.records(0).map(hexOf)).toEqual(expected.map(hexOf))
})
