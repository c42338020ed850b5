import { expect, it } from 'vitest'
import { topicConfigDef } from '../../../../broker/config/config.ts'
import { checkPolicy, parsePolicy } from '../../../../broker/config/policy/policy-options.ts'
import { Policy } from '../../../../broker/config/policy/policy.ts'

const policyOf = (input: unknown) => new Policy(checkPolicy(input), topicConfigDef)
const mapOf = (configs: Record<string, string>) => new Map(Object.entries(configs))

it.each([
  ['retention.ms', { min: 5, max: 9 }, ['5', ' +9 '], ['4', '10', '-1']],
  ['retention.ms', { min: 5 }, ['-1', '9223372036854775807'], ['0']],
  ['retention.ms', { min: -1, max: 9 }, ['-1', '0'], ['10']],
  ['retention.bytes', { max: 9, values: [-1] }, ['-1', '9'], ['-2', '10']],
  ['flush.ms', { min: 1, max: '9223372036854775807' }, ['9223372036854775807'], ['0']],
  ['cleanup.policy', { values: ['compact', 'delete'] }, ['delete'], ['compact,delete', '']],
  ['cleanup.policy', { values: ['compact,delete'] }, ['delete, compact'], ['delete']],
  ['preallocate', { values: [false] }, ['FALSE'], ['true']],
  ['min.cleanable.dirty.ratio', { values: [0.5] }, ['0.50'], ['0.4']],
  ['segment.ms', false, [], ['1']],
])('restricts %s to %j', (name, rule, allowed, rejected) => {
  const policy = policyOf({ topicConfigs: { [name]: rule, '*': true } })
  const isAllowed = (value: string) =>
    policy.validateConfigs('t', mapOf({ [name]: value, 'flush.messages': '1' }), null) === null
  expect([...allowed, ...rejected].filter(isAllowed)).toEqual(allowed)
})

it('lets a topic keep or delete a config that predates the policy', () => {
  const policy = policyOf({ topicConfigs: { 'retention.ms': true } })
  const alter = (target: Record<string, string>) =>
    policy.validateConfigs('t', mapOf(target), mapOf({ 'flush.ms': '1' }))?.errorMessage

  expect(alter({ 'flush.ms': '1', 'retention.ms': '1' })).toBeUndefined()
  expect(alter({})).toBeUndefined()
  expect(alter({ 'flush.ms': '2' })).toContain('flush.ms is not an allowed topic config')
})

it.each([
  [null, 'the policy must be an object'],
  [{ replicationFactor: 3 }, 'did you mean "replicationFactors"'],
  [{ replicationFactors: 3 }, 'must be a list of positive integers, not 3'],
  [{ replicationFactors: [] }, 'is empty'],
  [{ replicationFactors: [-1] }, 'but contains -1'],
  [{ codecs: ['zip'] }, 'but contains the string "zip"'],
  [{ topicConfigs: new Map() }, 'not a value of type Map'],
  [{ topicConfigs: { 'retention.mss': true } }, 'did you mean "retention.ms"'],
  [{ topicConfigs: { 'retention.ms': 5 } }, 'must be true, false or an object'],
  [{ topicConfigs: { 'retention.ms': { max: NaN } } }, 'must be a finite number'],
  [{ topicConfigs: { 'retention.ms': { min: 2, max: 1 } } }, 'is greater than'],
  [{ topicConfigs: { 'retention.ms': { alterable: 'no' } } }, 'must be true or false'],
  [{ topicConfigs: { 'segment.bytes': { max: 1 } } }, "outside Kafka's valid values"],
  [{ topicConfigs: { 'cleanup.policy': { min: 1 } } }, 'is not a number'],
  [{ topicConfigs: { 'cleanup.policy': { values: ['keep'] } } }, 'Invalid value keep'],
  [{ topicConfigs: { '*': { min: 1 } } }, 'Unknown option "min"'],
])('rejects the policy %j', (input, message) => {
  expect(() => policyOf(input)).toThrow(message)
})

it('rejects a setting that is not JSON, too long or deeply nested', () => {
  expect(() => parsePolicy('policy.json')).toThrow('kafkette.policy must be JSON')
  expect(() => parsePolicy(' '.repeat(32_001))).toThrow('exceeds 32,000 characters')
  expect(() => parsePolicy('['.repeat(16_000) + ']'.repeat(16_000))).toThrow('must be an object')
})

it('lets a new topic set a config that cannot be altered', () => {
  const policy = policyOf({ topicConfigs: { 'retention.ms': { alterable: false } } })
  const current = mapOf({ 'retention.ms': '5' })
  const alter = (target: Record<string, string>) =>
    policy.validateConfigs('t', mapOf(target), current)?.errorMessage

  expect(policy.validateConfigs('t', current, null)).toBeNull()
  expect(alter({ 'retention.ms': '+5' })).toBeUndefined()
  expect(alter({ 'retention.ms': '6' })).toContain('cannot be changed')
  expect(alter({})).toContain('cannot be changed')
})

it('restricts replication factors, except those of internal topics', () => {
  const policy = policyOf({ replicationFactors: [2, 4] })
  const allowed = [1, 2, 3, 4, 5].filter((each) => !policy.validateReplicationFactor('t', each))

  expect(allowed).toEqual([2, 4])
  expect(policy.validateReplicationFactor('__consumer_offsets', 1)).toBeNull()
})

it.each([
  [{}, [0, 1, 2, 3, 4]],
  [{ codecs: ['lz4'] }, [0, 3]],
])('the policy %j allows the codec IDs %j', (input, allowed) => {
  expect([0, 1, 2, 3, 4].filter((id) => !policyOf(input).validateCodec(id))).toEqual(allowed)
})
