import { describe, expect, it } from 'vitest'
import { parseJaasEntry } from '../../../../src/base/jaas-config.ts'
import { jaasLine } from '../../../../fixture/security/client-access.ts'

const MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule'

function read(line: string): Readonly<Record<string, string>> {
  return Object.fromEntries(jaasOptions('sasl.jaas.config', line))
}

const jaasOptions = (setting: string, text: string) => parseJaasEntry(setting, text).options

describe('a login line', () => {
  it.each([
    [`${MODULE} required;`, {}],
    [`${MODULE} required user_a="1" user_b='"2"';`, { user_a: '1', user_b: '"2"' }],
    [`${MODULE} required user_a="1" user_b=two ;`, { user_a: '1', user_b: 'two' }],
    [
      ` ${MODULE} REQUIRED\n user_a="a;b = \\"c\\""\n user_b="" ; `,
      { user_a: 'a;b = "c"', user_b: '' },
    ],
    [jaasLine('PLAIN', { 'user_a.b@c': 'back\\slash"' }), { 'user_a.b@c': 'back\\slash"' }],
  ])('%s', (line, options) => {
    expect(read(line)).toEqual(options)
  })

  it.each([
    `${MODULE} required user_a="1;`,
    `${MODULE} required user_a="1"`,
    `${MODULE} user_a="1";`,
    '',
  ])('is rejected: %s', (line) => {
    expect(() => read(line)).toThrow('sasl.jaas.config cannot be parsed. Expected:')
  })

  it('is not repeated in the error: it holds passwords', () => {
    expect(() => read('user_a="secret"')).not.toThrow('secret')
  })
})
