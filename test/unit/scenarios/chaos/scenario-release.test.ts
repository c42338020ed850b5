import { expect, it } from 'vitest'
import type { Scenario } from '../../../../scenarios/chaos/index.ts'
import { findReleaseLimitation } from '../../../../scenarios/chaos/scenario-release.ts'

const withOldBroker = (release: string) =>
  ({ cluster: { brokers: 3, protocol: { 2: release } } }) as unknown as Scenario

it.each([
  [{ fault: 'reauthentication' }, '2.1', '2.2'],
  [{ fault: 'compressed-input', codecs: ['zstd'] }, '2.0', '2.1'],
  [{ fault: 'transactional-input' }, '0.10.2', '0.11.0'],
  [{ fault: 'aborted-input' }, '0.10.2', '0.11.0'],
] as const)('rules out %j if one broker runs %s, but not %s', (fault, before, since) => {
  expect(findReleaseLimitation(withOldBroker(before), fault)).toContain(`Kafka ${before} does not`)
  expect(findReleaseLimitation(withOldBroker(since), fault)).toBeNull()
})
