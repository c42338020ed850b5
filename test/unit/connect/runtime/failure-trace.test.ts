import { expect, it } from 'vitest'
import { causesOf } from '../../../../connect/runtime/errors/failure-trace.ts'
import { KafkaError } from '../../../../src/client/kafka-error.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'

it.each([
  ['INVALID_TOPIC_EXCEPTION', 'errors.InvalidTopicException'],
  ['NETWORK_EXCEPTION', 'errors.NetworkException'],
  ['MESSAGE_TOO_LARGE', 'errors.RecordTooLargeException'],
  ['TOPIC_AUTHORIZATION_FAILED', 'errors.TopicAuthorizationException'],
  ['NOT_ENOUGH_REPLICAS', 'errors.NotEnoughReplicasException'],
  ['INVALID_RECORD', 'InvalidRecordException'],
] as const)("a trace names Kafka's exception class for %s", (name, className) => {
  const [found] = causesOf(new KafkaError(ErrorCode[name])).split(':')
  expect(found).toBe(`org.apache.kafka.common.${className}`)
})
