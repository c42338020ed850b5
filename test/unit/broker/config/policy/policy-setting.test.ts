import { expect, it } from 'vitest'
import { parseBrokerConfig } from '../../../../../broker/config/config.ts'
import type { PolicyOptions } from '../../../../../broker/config/policy/policy-options.ts'
import { POLICY_SETTING, policyOf } from '../../../../../broker/config/policy/policy-setting.ts'
import { RELEASE_SETTING } from '../../../../../broker/release/release.ts'

const configOf = (properties = {}) =>
  parseBrokerConfig({
    'node.id': '1',
    'process.roles': 'broker',
    'controller.listener.names': 'CONTROLLER',
    [RELEASE_SETTING]: '2.8',
    ...properties,
  })
const load = (options: PolicyOptions) =>
  policyOf(configOf({ [POLICY_SETTING]: JSON.stringify(options) }))!
const only = (name: string, value: string) => new Map([[name, value]])

it('has no policy without the setting', () => {
  expect(policyOf(configOf())).toBeNull()
})

it('restricts nothing that the policy omits', () => {
  expect(load({}).validateReplicationFactor('t', 7)).toBeNull()
  expect(load({}).validateConfigs('t', only('flush.ms', '1'), null)).toBeNull()
})

it.each(['message.format.version', 'compression.zstd.level'])(
  'accepts a rule for %s, which only some releases have',
  (name) => {
    expect(
      load({ topicConfigs: { [name]: true } }).validateConfigs('t', only(name, '3'), null),
    ).toBeNull()
  },
)

it.each([{ max: 9 }, { alterable: true }])(
  'lets a topic alter a config with the rule %j',
  (rule) => {
    const policy = load({ topicConfigs: { 'flush.ms': rule } })
    expect(policy.validateConfigs('t', only('flush.ms', '2'), only('flush.ms', '1'))).toBeNull()
  },
)

it('lets a topic keep an unknown config, but not change it', () => {
  const policy = load({ topicConfigs: {} })
  const current = only('custom', '1')

  expect(policy.validateConfigs('t', current, current)).toBeNull()
  expect(policy.validateConfigs('t', only('custom', '2'), current)?.errorMessage).toContain(
    'custom is not an allowed topic config',
  )
})
