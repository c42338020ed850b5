import type { ServerResponse } from 'node:http'
import { describe, expect, it } from 'vitest'
import type { Properties } from '../../../../../src/client/index.ts'
import { saslMechanismOf } from '../../../../../src/client/security/sasl-login.ts'
import type { SaslClient } from '../../../../../src/client/security/sasl-mechanism.ts'
import { NodeNetwork } from '../../../../../src/real/node-network.ts'
import { SimWorld } from '../../../../../src/sim/sim-world.ts'
import { IdentityProvider } from '../../../../support/client/identity-provider.ts'
import { saslProperties } from '../../../../support/client/sasl-properties.ts'

const APP = 'clientId=app clientSecret=s3cret'

/** Uses the real endpoint port with a simulated clock. */
function setUp(url: string, options = APP, more: Properties = {}) {
  const world = new SimWorld({ seed: 1 })
  const properties = {
    ...saslProperties('OAUTHBEARER', options),
    'sasl.oauthbearer.token.endpoint.url': url,
    ...more,
  }
  const ports = { ...world.node('client').ports, network: new NodeNetwork() }
  const mechanism = saslMechanismOf({ properties, nameOf: (name) => name }, ports)
  const start = () =>
    new Promise<SaslClient>((resolve, reject) => {
      mechanism.start('localhost', (client) =>
        client instanceof Error ? reject(client) : resolve(client),
      )
    })
  const token = async () => /Bearer ([\w.-]+)/.exec((await start()).initialResponse.toString())?.[1]
  return { world, start, token }
}

describe('sasl.oauthbearer.token.endpoint.url', () => {
  it('posts the credentials and scope from the JAAS options, and sends the extensions', async () => {
    await using provider = await IdentityProvider.start()
    const { start } = setUp(provider.url, `${APP} scope="a b" extension_pool=7`)
    const [header, auth, ...rest] = (await start()).initialResponse.toString().split('\u0001')
    expect([header, auth?.slice(0, 15), ...rest]).toEqual([
      'n,,',
      'auth=Bearer eyJ',
      'pool=7',
      '',
      '',
    ])
    expect(provider.requests).toEqual([
      { credentials: 'app:s3cret', form: 'grant_type=client_credentials&scope=a+b' },
    ])
  })

  it("prefers the properties to the JAAS options, and accepts Kafka's handler class", async () => {
    await using provider = await IdentityProvider.start()
    await setUp(provider.url, 'clientId=old clientSecret=old scope=old', {
      'sasl.login.callback.handler.class':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler',
      'sasl.oauthbearer.client.credentials.client.id': 'app',
      'sasl.oauthbearer.client.credentials.client.secret': 's3cret ',
      'sasl.oauthbearer.scope': 'new',
    }).start()
    expect(provider.requests).toMatchObject([{ form: 'grant_type=client_credentials&scope=new' }])
  })

  it('shares a token until it is due or rejected, and keeps it during an outage', async () => {
    await using provider = await IdentityProvider.start()
    provider.respond = (response) =>
      response.end(
        JSON.stringify({ access_token: `t${provider.requests.length}`, expires_in: 100 }),
      )
    const { world, start, token } = setUp(provider.url)
    expect(await Promise.all([token(), token()])).toEqual(['t1', 't1'])
    world.runFor(79_000)
    expect(await token()).toBe('t1')
    world.runFor(2000)
    expect(await token()).toBe('t2')
    ;(await start()).respond(Buffer.from('{"status":"invalid_token"}'), () => undefined)
    expect(await token()).toBe('t3')
    provider.respond = (response) => response.writeHead(503).end()
    world.runFor(90_000)
    expect(await token()).toBe('t3')
    world.runFor(11_000)
    await expect(token()).rejects.toMatchObject({ code: 'CONNECTION' })
  })

  const FATAL = 'SASL_AUTHENTICATION_FAILED'
  it.each<[string, string, (response: ServerResponse) => void]>([
    [
      FATAL,
      '401 (invalid_client)',
      (each) => each.writeHead(401).end('{"error":"invalid_client"}'),
    ],
    [FATAL, 'status 400', (each) => each.writeHead(400).end('{"error":"s3cret is wrong"}')],
    [FATAL, 'redirects are not followed', (each) => each.writeHead(307, { location: '/b' }).end()],
    [FATAL, 'did not return an access token', (each) => each.end('<html>s3cret')],
    [FATAL, 'did not return an access token', (each) => each.end('{"access_token":"a\\u0001b=c"}')],
    [FATAL, 'larger than 1048576 bytes', (each) => each.end(Buffer.alloc(2_000_000))],
    ['CONNECTION', 'socket hang up', (each) => each.destroy()],
  ])('fails with %s: %s', async (code, message, respond) => {
    await using provider = await IdentityProvider.start()
    provider.respond = respond
    const error = (await setUp(provider.url)
      .start()
      .catch((each: unknown) => each)) as Error
    expect(error).toMatchObject({ code })
    expect(error.message).toContain(message)
    expect(error.message).not.toContain('s3cret')
    expect(provider.requests).toHaveLength(1)
  })

  it('times out', async () => {
    await using provider = await IdentityProvider.start()
    provider.respond = () => undefined
    const timeouts = { 'sasl.login.connect.timeout.ms': '5', 'sasl.login.read.timeout.ms': '5' }
    await expect(setUp(provider.url, APP, timeouts).start()).rejects.toThrow('within 10 ms')
  })

  it('names a token file that does not exist', async () => {
    const url = new URL('no-such-token', import.meta.url).href
    await expect(setUp(url, '').start()).rejects.toThrow(/endpoint\.url: ENOENT.*no-such-token/)
  })
})
