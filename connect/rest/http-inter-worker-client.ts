import type { Properties } from '../api/plugin-types.ts'
import type { InterWorkerClient } from '../herder/distributed/inter-worker-client.ts'
import { signatureOf, type RequestSigner } from '../herder/distributed/request-signing.ts'
import { clientTls } from '../../src/real/tls-settings.ts'
import { sendToWorker } from './worker-request.ts'

const SIGNATURE_HEADER = 'x-connect-authorization'
const ALGORITHM_HEADER = 'x-connect-request-signature-algorithm'

/** Sends internal requests to the leader over HTTP, in the same format as a Java worker. */
export class HttpInterWorkerClient implements InterWorkerClient {
  readonly #namespace: readonly string[]
  readonly #closed = new AbortController()
  #worker: Properties

  /** `worker` supplies the TLS settings for an HTTPS leader. `namespace` precedes every path. */
  constructor(worker: Properties, namespace: readonly string[] = []) {
    this.#worker = worker
    this.#namespace = namespace
  }

  configure(worker: Properties): void {
    this.#worker = worker
  }

  putTaskConfigs(
    leaderUrl: string,
    name: string,
    configs: readonly Properties[],
    signer: RequestSigner | null,
  ): Promise<void> {
    const body = Buffer.from(JSON.stringify(configs))
    return this.#send('POST', this.#urlOf(leaderUrl, name, 'tasks'), body, signer)
  }

  fenceZombies(leaderUrl: string, name: string, signer: RequestSigner | null): Promise<void> {
    return this.#send('PUT', this.#urlOf(leaderUrl, name, 'fence'), null, signer)
  }

  close(): void {
    this.#closed.abort()
  }

  async #send(
    method: string,
    url: string,
    body: Buffer | null,
    signer: RequestSigner | null,
  ): Promise<void> {
    const headers = signer === null ? {} : signatureHeaders(signer, body ?? Buffer.alloc(0))
    const tls = url.startsWith('https:') ? clientTls(this.#worker) : null
    await sendToWorker({ method, url, body, headers, tls, signal: this.#closed.signal })
  }

  #urlOf(leaderUrl: string, name: string, resource: string): string {
    const segments = [...this.#namespace, 'connectors', name, resource]
    return new URL(segments.map(encodeURIComponent).join('/'), leaderUrl).href
  }
}

function signatureHeaders(signer: RequestSigner, body: Buffer): Readonly<Record<string, string>> {
  return { [SIGNATURE_HEADER]: signatureOf(signer, body), [ALGORITHM_HEADER]: signer.algorithm }
}
