import { expect, it } from 'vitest'
import { brokerSettings, parseBrokerConfig } from '../../../../broker/config/config.ts'

const NODE = {
  'node.id': '1',
  'process.roles': 'broker',
  listeners: 'SSL://:9092',
  'controller.listener.names': 'CONTROLLER',
}

it('trims every value, and ignores case in the client authentication of one listener', () => {
  const { originals } = parseBrokerConfig({
    ...NODE,
    'ssl.client.auth': 'required ',
    'ssl.key.password': ' secret\t',
    'listener.name.ssl.ssl.client.auth': 'REQUIRED ',
    'listener.name.ssl.plain.sasl.jaas.config': ' x; ',
  })
  expect(originals).toMatchObject({
    'ssl.client.auth': 'required',
    'ssl.key.password': 'secret',
    'listener.name.ssl.ssl.client.auth': 'required',
    'listener.name.ssl.plain.sasl.jaas.config': 'x;',
  })
})

it.each([
  ['listener.name.ssl.ssl.client.auth', 'require'],
  ['listener.name.ssl.ssl.client.auth', ''],
  ['listener.name.ssl.oauthbearer.connections.max.reauth.ms', '1h'],
])('rejects the invalid value of %s=%s', (name, value) => {
  expect(() => parseBrokerConfig({ ...NODE, [name]: value })).toThrow(`for configuration ${name}:`)
})

it.each([
  'principal.builder.class',
  'listener.name.ssl.principal.builder.class',
  'create.topic.policy.class.name',
  'alter.config.policy.class.name',
  'listener.name.ssl.ssl.engine.factory.class',
  'ssl.provider',
  'ssl.trustmanager.algorithm',
  'security.providers',
])('rejects %s without showing the value', (name) => {
  const parse = () => parseBrokerConfig({ ...NODE, [name]: 'com.example.Mine' })
  expect(parse).toThrow(`${name} is not supported, and ignoring it would weaken security.`)
  expect(parse).not.toThrow('Mine')
})

it.each([
  [
    'principal.builder.class',
    'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder ',
  ],
  ['create.topic.policy.class.name', ''],
  ['ssl.trustmanager.algorithm', 'SunX509'],
  ['socket.send.buffer.bytes', '+102400'],
  ['log.preallocate', 'FALSE'],
  ['num.io.threads', '16'],
  ['plain.sasl.jaas.config', 'x'],
  ['listener.name.controller.scram-sha-256.sasl.jaas.config', 'x'],
])('accepts %s=%s without a warning', (name, value) => {
  expect(brokerSettings.isKnown(name)).toBe(true)
  expect(brokerSettings.problemWith(name, value)).toBeNull()
  const node = { ...NODE, 'listener.security.protocol.map': 'CONTROLLER:SASL_SSL' }
  expect(brokerSettings.warningFor(name, value, node)).toBeNull()
})

it.each([
  ['remote.log.storage.system.enable', 'true', 'Tiered storage'],
  ['listener.name.ssl.gssapi.sasl.kerberos.kinit.cmd', 'kinit', 'Renew a ticket cache'],
  ['listener.name.SSL.ssl.client.auth', 'required', 'in lower case: ssl, controller.'],
  ['listener.name.ssl.num.partitions', '3', 'num.partitions is not set per listener'],
])('warns about %s=%s', (name, value, reason) => {
  expect(brokerSettings.warningFor(name, value, NODE)).toContain(reason)
})

it('suggests a name under the same prefix', () => {
  const name = 'listener.name.ssl.ssl.client.auht'
  expect(brokerSettings.isKnown(name)).toBe(false)
  expect(brokerSettings.suggestionFor(name)).toContain('"listener.name.ssl.ssl.client.auth"')
})
