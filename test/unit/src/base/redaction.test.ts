import { describe, expect, it } from 'vitest'
import { ConfigError, messageOf } from '../../../../src/base/errors.ts'
import {
  redactCommand,
  Redactor,
  redactSettings,
  redactText,
} from '../../../../src/base/redaction.ts'
import { isSecretName } from '../../../../src/base/secret-syntax.ts'

it('finds a secret word anywhere in a name, unless the rest describes the secret', () => {
  const secret = `DB_PASS MYSQL_PWD KAFKA_CLIENT_PASSWORDS PGPASSWORD SSHPASS dbPass PASSWORD_PROD
    DB_PASSWORD2 SECRET_KEY_BASE GITHUB_TOKEN_CI x-api-key azblob.account.key password.encoder.secret`
  const ordinary = `PWD OLDPWD BYPASS PASSENGER COMPASS PASSPORT TOKENIZER SECRETARY MAX_TOKENS key
    DB_PASSWORD_FILE PASSWORD_RESET_TOPIC basic.auth.credentials.source ssl.client.auth PASS_THROUGH`

  expect(secret.split(/\s+/).filter((name) => !isSecretName(name))).toEqual([])
  expect(ordinary.split(/\s+/).filter(isSecretName)).toEqual([])
})

describe('redactText', () => {
  it.each([
    ['postgres://app:p@ss@db:5432/a', 'postgres://app:[hidden]@db:5432/a'],
    ['jdbc:x://db?user=a&password=abc&ssl=true', 'jdbc:x://db?user=a&password=[hidden]&ssl=true'],
    [
      'M required password="a \\" b" user_bob="c";',
      'M required password="[hidden]" user_bob="[hidden]";',
    ],
    ['jdbc:x://db?password=one,two;3&ssl=true', 'jdbc:x://db?password=[hidden]&ssl=true'],
    ['x://db:1;user=a@b;PWD={a;b};c=d', 'x://db:1;user=a@b;PWD=[hidden];c=d'],
    ['mysql://app:a/b#c@db/a', 'mysql://app:[hidden]@db/a'],
    ['jdbc:oracle:thin:app/abc@db', 'jdbc:oracle:thin:app/[hidden]@db'],
    ['user: a\npassword: x y\nid: 1', 'user: a\npassword: [hidden]\nid: 1'],
    ['login with password: x, user: a', 'login with password: [hidden], user: a'],
    ['<password>x</password>', '<password>[hidden]</password>'],
    ['{"passwords":["a","b"],"token":null}', '{"passwords":["[hidden]"],"token":null}'],
    ['Cookie: a=b; sid=c', 'Cookie: [hidden]'],
    ['got x-api-key: a', 'got x-api-key: [hidden]'],
    ['{User:a Password:x}', '{User:a Password:[hidden]}'],
    ['DB_PASS=one,two, user=a', 'DB_PASS=[hidden], user=a'],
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
    'postgres://app@db/a',
    '--- PASS: TestOrders',
    'Unexpected token: x',
    'user-token-0: 5 records',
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

  it('leaves topic names alone', () => {
    const redactor = new Redactor()
    redactor.addSettings({
      POSTGRES_PASSWORD: 'postgres',
      DB_PASS: 'shop2024',
      topics: 'shop2024.a',
    })
    expect(redactor.redact('postgres.public.orders shop2024.a-0 postgres shop2024.')).toBe(
      'postgres.public.orders shop2024.a-0 [hidden] [hidden].',
    )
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
