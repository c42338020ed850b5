import { hostname } from 'node:os'
import type { Redactor } from '../../../src/base/redaction.ts'
import type { Random } from '../../../src/ports/random.ts'
import { ConnectError } from '../../api/errors.ts'
import type { Properties } from '../../api/plugin-types.ts'
import type { WorkerEventListener } from '../../common/worker-event.ts'
import { parseRestConfig } from '../../config/worker-config.ts'
import type { Herder, InterWorkerClient, RestAddress, RestApi } from '../../index.ts'
import { HttpInterWorkerClient, RestServer } from '../../rest/index.ts'
import { pick } from './flow-configs.ts'
import { booleanSetting, flowName, type ClusterPair } from './flows.ts'

export const INTERNAL_REST = 'dedicated.mode.enable.internal.rest'
/** The URL that Apache's nodes advertise when they have no REST server. */
const NO_URL = 'NOTUSED'

/** The top-level keys that configure the server (Kafka's internal RestServerConfig). */
export const REST_NAMES = [
  'listeners',
  'rest.advertised.host.name',
  'rest.advertised.port',
  'rest.advertised.listener',
  'access.control.allow.origin',
  'access.control.allow.methods',
  'response.http.headers.config',
  'ssl.client.auth',
]

export function isRestSetting(name: string): boolean {
  return REST_NAMES.includes(name) || name.startsWith('listeners.https.')
}

/**
 * Carries task configs and fencing requests from followers to leaders (KIP-710). One server serves
 * all flows, under `/{source}/{target}`. It opens no port unless it is enabled.
 */
export class InternalRest {
  readonly #settings: Properties
  readonly #server: RestServer | null
  readonly #herders = new Map<string, Herder>()
  #address: RestAddress | null = null

  constructor(properties: Properties, unref: boolean) {
    this.#settings = pick(properties, (name) => isRestSetting(name) || name.startsWith('ssl.'))
    const herder = ({ source = '', target = '' }: Properties): Herder | null =>
      this.#herders.get(flowName({ source, target })) ?? null
    this.#server = booleanSetting(properties, INTERNAL_REST, false)
      ? new RestServer({ unref, internal: { prefix: '/:source/:target', herder } })
      : null
  }

  /** The advertised URL, or null if the server is disabled. */
  get url(): string | null {
    return this.#address?.advertisedUrl ?? null
  }

  async listen(emit: WorkerEventListener, redactor: Redactor): Promise<void> {
    if (this.#server === null) return
    this.#address = await this.#server.listen(parseRestConfig(this.#settings), emit, redactor)
  }

  /** A flow's part of the server. Worker IDs have the same form as Apache's. */
  apiOf(flow: ClusterPair, random: Random): RestApi {
    const name = flowName(flow)
    const workerId =
      this.#address === null
        ? `${hostname()}/${name}/${random.bytes(16).toString('hex')}`
        : `${this.#address.workerId}/${name}`
    return {
      listen: async () => ({ advertisedUrl: this.url ?? NO_URL, workerId }),
      serve: (herder) => void this.#herders.set(name, herder),
      close: async () => void this.#herders.delete(name),
    }
  }

  clientOf({ source, target }: ClusterPair): InterWorkerClient {
    const client = new HttpInterWorkerClient(this.#settings, [source, target])
    const checked = (leaderUrl: string): string => {
      if (this.#server !== null && leaderUrl !== NO_URL) return leaderUrl
      throw new ConnectError(
        `Cannot send a request to the leader of the flow, which is another node. Set ${INTERNAL_REST}=true on every node.`,
      )
    }
    return {
      putTaskConfigs: async (url, ...rest) => await client.putTaskConfigs(checked(url), ...rest),
      fenceZombies: async (url, ...rest) => await client.fenceZombies(checked(url), ...rest),
    }
  }

  async close(): Promise<void> {
    await this.#server?.close()
  }

  async kill(): Promise<void> {
    await this.#server?.kill()
  }
}
