import type { Properties } from '../api/plugin-types.ts'
import type { InterWorkerClient } from '../herder/distributed/inter-worker-client.ts'
import { signatureOf, type RequestSigner } from '../herder/distributed/request-signing.ts'
import { clientTls } from '../../src/real/tls-settings.ts'
import { sendToWorker } from './worker-request.ts'

const SIGNATURE_HEADER = 'x-connect-authorization'
const ALGORITHM_HEADER = 'x-connect-request-signature-algorithm'

/** Sends internal requests to the leader over HTTP, in the same format as a Java worker. */
export class HttpInterWorkerClient implements InterWorkerClient {
  #worker: Properties

  /** `worker` supplies the TLS settings for an HTTPS leader. */
  constructor(worker: Properties) {
    this.#worker = worker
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
    return this.#send('POST', urlOf(leaderUrl, name, 'tasks'), body, signer)
  }

  fenceZombies(leaderUrl: string, name: string, signer: RequestSigner | null): Promise<void> {
    return this.#send('PUT', urlOf(leaderUrl, name, 'fence'), null, signer)
  }

  async #send(
    method: string,
    url: string,
    body: Buffer | null,
    signer: RequestSigner | null,
  ): Promise<void> {
    const headers = signer === null ? {} : signatureHeaders(signer, body ?? Buffer.alloc(0))
    const tls = url.startsWith('https:') ? clientTls(this.#worker) : null
    await sendToWorker({ method, url, body, headers, tls })
  }
}

function urlOf(leaderUrl: string, name: string, resource: string): string {
  return new URL(`connectors/${encodeURIComponent(name)}/${resource}`, leaderUrl).href
}

function signatureHeaders(signer: RequestSigner, body: Buffer): Readonly<Record<string, string>> {
  return { [SIGNATURE_HEADER]: signatureOf(signer, body), [ALGORITHM_HEADER]: signer.algorithm }
}
