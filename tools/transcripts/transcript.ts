import { SimCluster } from '../../scenarios/simulator/cluster/sim-cluster.ts'
import { CLIENT_PORT, CONTROLLER_PORT } from '../../scenarios/simulator/plan/cluster-nodes.ts'
import { standardPlan } from '../../scenarios/simulator/swarm/standard-plan.ts'
import { assert, present } from '../../src/base/assert.ts'
import { decodeAssignment } from '../../src/client/consumer/consumer-protocol.ts'
import type { Address } from '../../src/ports/network.ts'
import { SimWorld } from '../../src/sim/sim-world.ts'
import { forEachBatch } from '../../src/wire/batch-header.ts'
import { errorName } from '../../src/wire/error-codes.ts'
import { FrameDecoder } from '../../src/wire/frame.ts'
import { apiByKey } from '../../src/wire/messages/lookup.ts'
import { correlationIdOf, decodeRequestHeader, decodeResponse } from '../../src/wire/request.ts'
import { decodeMessage, type Api } from '../../src/wire/schema.ts'

const LIMIT_MS = 30_000
/** Constant latencies keep the order of messages independent of the random streams. */
const LATENCY = { minUs: 1000, maxUs: 1000, tailPermille: 0, tailFactor: 1 }

export interface TranscriptOptions {
  readonly brokers: number
  readonly controllers: number
  /** The fields to print, by API name or event kind. Other APIs and events are omitted. */
  readonly fields: Readonly<Record<string, readonly string[]>>
  /** Gets the text of a request and its response, or of an event. Returns true to omit it. */
  readonly omit?: (text: string) => boolean
}

/** A request and its response, an event or a comment. */
interface Exchange {
  text: string
}

interface OpenRequest {
  readonly api: Api<unknown, unknown>
  readonly version: number
  readonly exchange: Exchange
}

/** Starts a simulated cluster, and records its messages as text from the first comment on. */
export class Transcript {
  readonly world = new SimWorld({
    seed: 1,
    networkLatency: LATENCY,
    fsyncLatency: LATENCY,
    cutPermille: 0,
  })
  readonly cluster: SimCluster
  readonly #options: TranscriptOptions
  readonly #decoders = new Map<string, FrameDecoder>()
  readonly #requests = new Map<string, OpenRequest>()
  readonly #lines: { readonly text: string; readonly exchange: Exchange }[] = []

  constructor(options: TranscriptOptions) {
    const { brokers, controllers, fields } = options
    this.#options = options
    this.cluster = new SimCluster(this.world, {
      ...standardPlan(1).cluster,
      brokers,
      controllers,
      properties: {},
    })
    this.world.network.onData = (from, to, bytes) => {
      const key = `${from.host}:${from.port} ${to.host}:${to.port}`
      const decoder =
        this.#decoders.get(key) ??
        new FrameDecoder(2 ** 24, (frame) => this.#onFrame(from, to, frame))
      this.#decoders.set(key, decoder)
      decoder.push(Buffer.from(bytes))
    }
    this.world.onEvent(({ node, kind, fields: values }) => {
      if (kind in fields) this.#add(node, `[${kind}]`, values, fields[kind])
    })
    this.cluster.start()
  }

  comment(text: string): void {
    this.#lines.push({ text: `\n# ${text}`, exchange: { text: '' } })
  }

  async until(condition: () => boolean): Promise<void> {
    assert(await this.world.runUntilAsync(condition, LIMIT_MS), `Timed out:\n${this.text()}`)
  }

  /** Runs the simulation until a line that is recorded from now on matches, and returns it. */
  async untilLine(pattern: RegExp): Promise<string> {
    const start = this.#lines.length
    const find = () => this.#lines.slice(start).find(({ text }) => pattern.test(text))
    await this.until(() => find() !== undefined)
    return present(find(), 'the line').text
  }

  /** Runs the simulation until the promise settles. */
  async settle<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false
    const mark = (): boolean => (isSettled = true)
    promise.then(mark, mark)
    await this.until(() => isSettled)
    return promise
  }

  text(): string {
    const start = this.#lines.findIndex(({ text }) => text.startsWith('\n#'))
    const shown = this.#lines
      .slice(start)
      .filter(({ exchange }) => this.#options.omit?.(exchange.text) !== true)
    // Member IDs end in a random UUID.
    return shown
      .map(({ text }) => text)
      .join('\n')
      .replaceAll(/-[\da-f]{8}-[\da-f-]{27}/g, '')
      .trim()
  }

  #onFrame(from: Address, to: Address, frame: Buffer): void {
    const { fields } = this.#options
    if (to.port === CLIENT_PORT || to.port === CONTROLLER_PORT) {
      const { apiKey, apiVersion: version, correlationId, reader } = decodeRequestHeader(frame)
      const api = present(apiByKey(apiKey), `API ${apiKey}`)
      if (!(api.name in fields)) return
      const body = decodeMessage(api.request, version, reader)
      const exchange = this.#add(`${from.host} -> ${to.host}`, api.name, body, fields[api.name])
      this.#requests.set(`${from.port} ${correlationId}`, { api, version, exchange })
      return
    }
    const request = this.#requests.get(`${to.port} ${correlationIdOf(frame)}`)
    if (request === undefined) return
    const { api, version, exchange } = request
    const { body } = decodeResponse(api, version, frame)
    this.#add(`${to.host} <- ${from.host}`, api.name, body, fields[api.name], exchange)
  }

  #add(
    route: string,
    name: string,
    body: unknown,
    names: readonly string[] = [],
    exchange: Exchange = { text: '' },
  ): Exchange {
    const text = [route.padEnd(15), name, ...new Set(pairsOf(body, names))].join(' ')
    exchange.text += `${text}\n`
    this.#lines.push({ text, exchange })
    return exchange
  }
}

/** Finds the named fields and all errors at any depth. Omits fields that are -1, null or empty. */
function pairsOf(value: unknown, names: readonly string[]): string[] {
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return []
  return Object.entries(value).flatMap(([name, field]: [string, unknown]) => {
    if (name === 'errorCode') return field === 0 ? [] : [errorName(Number(field))]
    if (!names.includes(name)) return pairsOf(field, names)
    const text = format(name, field)
    return /^(-1|null|\[\]|\{\}|)$/.test(text) ? [] : [`${name}=${text}`]
  })
}

function format(name: string, value: unknown): string {
  if (Buffer.isBuffer(value) && name === 'assignment') {
    return format(
      name,
      decodeAssignment(value).map(({ topic, partition }) => `${topic}-${partition}`),
    )
  }
  if (Buffer.isBuffer(value)) {
    const batches: string[] = []
    forEachBatch(value, ({ baseOffset, partitionLeaderEpoch }) =>
      batches.push(`${baseOffset}@${partitionLeaderEpoch}`),
    )
    return `[${batches.join(',')}]`
  }
  if (Array.isArray(value)) return `[${value.map((each) => format(name, each)).join(',')}]`
  if (typeof value !== 'object' || value === null) return String(value)
  return `{${pairsOf(value, Object.keys(value)).join(' ')}}`
}
