import { expect, it } from 'vitest'
import {
  decodeCommitMetadata,
  encodeCommitMetadata,
} from '../../../../../platform/streams/task/commit-metadata.ts'

// Kafka Streams 4.1.1 wrote these strings.
it.each([
  ['AgAAAAAAAAPo', new Map()],
  ['AgAAAAAAAAPoAAAAAQAAAAVzdG9yZQAAAAAAAAH0', new Map([['store', 500]])],
])("reads and writes Java's %s", (text, values) => {
  expect(encodeCommitMetadata({ partitionTimeMs: 1000, values })).toBe(text)
  expect(decodeCommitMetadata(text)).toEqual({ partitionTimeMs: 1000, values })
})

it.each(['', 'set by an operator', 'AgAAAAAAAAPoAAAAAQAAAAVzdG9y'])('ignores "%s"', (text) => {
  expect(decodeCommitMetadata(text)).toBeNull()
})
