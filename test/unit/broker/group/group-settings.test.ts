import { describe, expect, it } from 'vitest'
import {
  DEFAULT_GROUP_CONFIG,
  groupConfigFrom,
  groupSettings,
} from '../../../../broker/group/group-config.ts'
import { brokerConfig } from '../../../support/broker/group-world.ts'

describe('the settings of a group', () => {
  const config = brokerConfig({
    'group.consumer.session.timeout.ms': '46000',
    'group.consumer.max.session.timeout.ms': '50000',
  })

  it.each([
    [undefined, 46_000],
    ['48000', 48_000],
    ['90000', 50_000],
    ['10', 45_000],
  ])(
    '%s gives %i: its own within the bounds of the broker, else those of the broker',
    (own, value) => {
      const overrides = new Map(own === undefined ? [] : [['consumer.session.timeout.ms', own]])
      expect(groupSettings(config, () => overrides)('g', 'consumer.session.timeout.ms')).toBe(value)
    },
  )
})

it.each([
  ['streams.num.standby.replicas', '5', 2],
  ['streams.initial.rebalance.delay.ms', '99000', 99_000],
  ['streams.session.timeout.ms', '10', 45_000],
])('bounds %s=%s to %i', (name, own, value) => {
  expect(groupSettings(brokerConfig(), () => new Map([[name, own]]))('g', name)).toBe(value)
})

describe('the settings of all groups', () => {
  it.each([
    [
      { 'group.streams.num.standby.replicas': '3' },
      'group.streams.num.standby.replicas must be less than or equal to group.streams.max.standby.replicas',
    ],
    [
      { 'group.consumer.heartbeat.interval.ms': '100' },
      'group.consumer.heartbeat.interval.ms must be greater than or equal to group.consumer.min.heartbeat.interval.ms',
    ],
    [
      { 'group.consumer.session.timeout.ms': '70000' },
      'group.consumer.max.session.timeout.ms must be greater than or equal to group.consumer.session.timeout.ms',
    ],
    [
      {
        'group.consumer.min.session.timeout.ms': '10',
        'group.consumer.session.timeout.ms': '5000',
      },
      'group.consumer.heartbeat.interval.ms must be less than group.consumer.session.timeout.ms',
    ],
    [
      { 'group.consumer.assignors': 'uniform,mine' },
      'group.consumer.assignors: unknown assignor "mine"; the supported assignors are uniform and range',
    ],
  ])('%o are rejected', (properties, message) => {
    expect(() => groupConfigFrom(brokerConfig(properties))).toThrow(message)
  })

  it('accept the migration policy in any letter case', () => {
    const config = brokerConfig({ 'group.consumer.migration.policy': 'Upgrade' })
    expect(groupConfigFrom(config).consumerMigrationPolicy).toBe('upgrade')
    expect(groupConfigFrom(brokerConfig())).toEqual(DEFAULT_GROUP_CONFIG)
  })
})
