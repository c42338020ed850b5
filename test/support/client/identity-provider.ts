import { once } from 'node:events'
import { createServer, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'

/** An unsigned JWT that is valid for an hour. */
export function unsignedToken(sub: string): string {
  const nowSeconds = Math.floor(Date.now() / 1000)
  const parts = [{ alg: 'none' }, { sub, iat: nowSeconds - 1, exp: nowSeconds + 3600 }]
  return `${parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')}.`
}

/** An OAuth token endpoint on 127.0.0.1 that accepts the client `app` with the secret `s3cret`. */
export class IdentityProvider implements AsyncDisposable {
  readonly requests: { readonly credentials: string; readonly form: string }[] = []
  /** Replaces the normal response. */
  respond: ((response: ServerResponse) => void) | null = null
  readonly #server: Server = createServer((request, response) => {
    void text(request).then((form) => {
      const basic = request.headers.authorization?.replace('Basic ', '') ?? ''
      const credentials = Buffer.from(basic, 'base64').toString()
      this.requests.push({ credentials, form })
      if (this.respond !== null) this.respond(response)
      else if (credentials !== 'app:s3cret')
        response.writeHead(401).end('{"error":"invalid_client"}')
      else response.end(JSON.stringify({ access_token: unsignedToken('app') }))
    })
  })

  static async start(): Promise<IdentityProvider> {
    const provider = new IdentityProvider()
    await once(provider.#server.listen(0, '127.0.0.1'), 'listening')
    return provider
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/token`
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections()
    await this.#server[Symbol.asyncDispose]()
  }
}
