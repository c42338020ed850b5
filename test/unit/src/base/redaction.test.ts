import { describe, expect, it } from 'vitest'
import { ConfigError, messageOf } from '../../../../src/base/errors.ts'
import {
  redactCommand,
  Redactor,
  redactSettings,
  redactText,
} from '../../../../src/base/redaction.ts'

describe('redactText', () => {
  it.each([
    ['postgres://app:p@ss@db:5432/a', 'postgres://app:[hidden]@db:5432/a'],
    ['jdbc:x://db?user=a&password=abc&ssl=true', 'jdbc:x://db?user=a&password=[hidden]&ssl=true'],
    [
      'M required password="a \\" b" user_bob="c";',
      'M required password="[hidden]" user_bob="[hidden]";',
    ],
    ["clientSecret='a b'", "clientSecret='[hidden]'"],
    ['{"api.key": "abc", "name": "x"}', '{"api.key": "[hidden]", "name": "x"}'],
    ['Authorization: Bearer abc.def', 'Authorization: Bearer [hidden]'],
    ['-----BEGIN PRIVATE KEY-----\nabc\n-----END', '-----BEGIN PRIVATE KEY-----[hidden]-----END'],
  ])('hides the secret in %j', (text, expected) => {
    expect(redactText(text)).toBe(expected)
    expect(redactText(expected)).toBe(expected)
  })

  it.each([
    'http://localhost:8083/connectors/a@b',
    'Invalid value for configuration ssl.key.password: missing',
    'password=${file:/run/secrets:db}',
    'sasl.oauthbearer.token.endpoint.url=http://idp/token',
  ])('keeps %j', (text) => expect(redactText(text)).toBe(text))

  it('drops the excerpt of a JSON syntax error', async () => {
    const parsing = Promise.resolve().then(
      () => JSON.parse('{"connection.password": hunter2, "tasks.max": 1}') as unknown,
    )
    expect(redactText(String(await parsing.catch(messageOf)))).toBe("Unexpected token 'h' in JSON")
  })
})

it('hides secret settings and arguments', () => {
  expect(
    redactSettings({ 'ssl.key.password': 'a', 'sasl.jaas.config': 'b', 'num.partitions': 3 }),
  ).toEqual({
    'ssl.key.password': '[hidden]',
    'sasl.jaas.config': '[hidden]',
    'num.partitions': '3',
  })
  expect(
    redactCommand([
      'env',
      'DB_PASSWORD=a b',
      'app',
      '--api-key',
      'c',
      '--token',
      '--port',
      '1',
    ]).join(' '),
  ).toBe('env DB_PASSWORD=[hidden] app --api-key [hidden] --token --port 1')
})

describe('Redactor', () => {
  it('hides encoded, overlapping and multi-line secrets', () => {
    const redactor = new Redactor()
    for (const secret of ['a "b" c/d', 'abcdefgh', 'efghijkl', 'line one\r\nline two'])
      redactor.add(secret)
    expect(redactor.redact('a \\"b\\" c/d, a%20%22b%22%20c%2Fd, abcdefghijkl, line two')).toBe(
      '[hidden], [hidden], [hidden], [hidden]',
    )
  })

  it('hides a short secret only as a whole word', () => {
    const redactor = new Redactor()
    redactor.addSettings({ password: 'pass', token: '1' })
    expect(redactor.redact('1 check passed with pass')).toBe('1 check passed with [hidden]')
  })

  it('replaces the values of config providers with their references', () => {
    const redactor = new Redactor()
    redactor.addResolved({ login: 'x ${env:A}/${env:B}' }, { login: 'x first/second' })
    expect(redactor.redact('second and first')).toBe('${env:B} and ${env:A}')
  })

  it('keeps the class of an error, and redacts its stack and causes', () => {
    const redactor = new Redactor()
    redactor.add('hunter2')
    const error = new Error('hunter2', { cause: new ConfigError('bad hunter2') })
    redactor.redactError(error)
    expect(error.stack).not.toContain('hunter2')
    expect(error.cause).toEqual(new ConfigError('bad [hidden]'))
  })

  it('forgets the oldest of 10,001 secrets', () => {
    const redactor = new Redactor()
    for (let index = 0; index <= 10_000; index += 1) redactor.add(`value-${index}-`)
    expect(redactor.redact('value-0- value-1-')).toBe('value-0- [hidden]')
  })
})
