import { expect, it } from 'vitest'
import { clientLogin, loginFileOf, systemProperty } from '../../../../src/base/jaas-file.ts'

it.each([
  ['-Xmx1G -Da.b=/x -Dc=d', '/x'],
  ['-Da.b="/with space"', '/with space'],
  ['-Da.b=/first -Da.b=/last', '/last'],
  ['-Da.bc=/x -Daxb=/y', null],
])('finds a system property in %s', (options, expected) => {
  expect(systemProperty(options, 'a.b')).toBe(expected)
})

it('accepts a JAAS file as a URL, and after two equals signs', () => {
  expect(loginFileOf('-Djava.security.auth.login.config==file:///a/b')).toBe('/a/b')
})

it.each([
  ['GSSAPI', 'Krb5'],
  ['PLAIN', 'Plain'],
  ['SCRAM-SHA-512', 'Scram'],
  ['OAUTHBEARER', 'OAuthBearer'],
])('selects the login module of %s', (mechanism, name) => {
  const modules = ['Other', 'Plain', 'Scram', 'OAuthBearer', 'Krb5']
  const entries = modules.map((each) => `  a.${each}LoginModule required; // ${each}\r\n`)
  const text = `KafkaServer { a.B required; };\r\nKafkaClient {\r\n${entries.join('')}};`
  expect(clientLogin('jaas', text, mechanism)).toBe(`a.${name}LoginModule required;`)
})
