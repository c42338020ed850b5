import { describe, expect, it } from 'vitest'
import { registryClientOptions } from '../../../../../platform/registry/client/client-settings.ts'

const URL = 'schema.registry.url'

describe('registryClientOptions', () => {
  it.each<Record<string, string>>([
    { [URL]: 'http://me:p%40ss@a:1/x, http://b:2' },
    { [URL]: 'http://a:1/x,http://b:2', 'basic.auth.user.info': 'me:p@ss' },
    {
      [URL]: 'http://other:one@a:1/x,http://b:2',
      'basic.auth.credentials.source': 'USER_INFO',
      'schema.registry.basic.auth.user.info': 'me:p@ss',
    },
  ])('moves the credentials to a header: %j', (properties) => {
    expect(registryClientOptions(properties)).toEqual({
      urls: ['http://a:1/x', 'http://b:2/'],
      headers: { authorization: `Basic ${btoa('me:p@ss')}` },
    })
  })

  it('reads a token, headers and timeouts', () => {
    expect(
      registryClientOptions({
        [URL]: 'http://a',
        'bearer.auth.token': 't',
        'request.header.X-A': 'b',
        'http.connect.timeout.ms': '5',
        'http.read.timeout.ms': '10',
      }),
    ).toMatchObject({ headers: { authorization: 'Bearer t', 'x-a': 'b' }, timeoutMs: 15 })
  })

  it.each([
    [URL, ' '],
    [URL, 'me:hunter2@a:8081'],
    [URL, 'http://me:1/hunter2@a'],
    [URL, 'http://me:hunter2@a,http://you:hunter2@b'],
    ['basic.auth.user.info', 'hunter2'],
    ['basic.auth.credentials.source', 'SASL_INHERIT'],
    ['bearer.auth.token', 'hunter2\nx'],
    ['bearer.auth.credentials.source', 'OAUTHBEARER'],
    ['http.read.timeout.ms', '-1'],
    ['proxy.host', 'p'],
    ['schema.registry.ssl.truststore.certificates', 'hunter2'],
  ])('rejects %s=%j without quoting it', (name, value) => {
    const read = (): unknown => registryClientOptions({ [URL]: 'https://a', [name]: value })
    expect(read).toThrow(new RegExp(`^${name} (?![^]*hunter2)`))
  })
})
