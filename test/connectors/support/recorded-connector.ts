// Compares strict mode with the recorded results of a Java connector that the tests cannot install.
// The same test records them again if an environment variable names the connector's plugin directory.
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { expect } from 'vitest'
import { strictModeProblem } from '../../../connect/api/differences.ts'
import { startCluster, type Cluster, type ConnectorSettings } from '../../../fixture/index.ts'
import { waitUntil } from '../../support/fixture/connector-runs.ts'
import { CLUSTER_OPTIONS } from './java-debezium.ts'

const JVM_OPTIONS = [
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-Duser.timezone=UTC',
  '-Dfile.encoding=UTF-8',
  '-Dcom.amazonaws.sdk.disableEc2Metadata=true',
  '-Daws.disableEc2Metadata=true',
]

export interface Observation {
  /** `rejected`: by validation. `stalled`: the task is RUNNING, but delivers nothing. */
  readonly outcome: 'running' | 'stalled' | 'failed' | 'rejected'
  /** The trace or the validation error. Only the class of its root cause is recorded. */
  readonly error?: string
  /** JSON that must be equal on both sides, such as rows, documents and dead letters. */
  readonly data?: unknown
}

/** Every other property is input, and a change to it needs a new recording. */
export interface RecordedCase {
  readonly name: string
  /** Strict mode does not give the Java connector's result, but names a difference with this text. */
  readonly difference?: string
}

export interface RecordedResult extends Omit<Observation, 'error'> {
  readonly name: string
  readonly inputHash: string
  readonly exception?: string
}

export class RecordedConnector {
  readonly #file: URL
  readonly #variable: string
  readonly #results: Map<string, RecordedResult>

  /** `file` has one JSON result on each line. */
  constructor(file: URL, variable: string) {
    const lines = existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n') : []
    const results = lines.map((line) => JSON.parse(line) as RecordedResult)
    this.#file = file
    this.#variable = variable
    this.#results = new Map(results.map((result) => [result.name, result]))
  }

  get isRecording(): boolean {
    return process.env[this.#variable] !== undefined
  }

  /** Its worker is in strict mode, or is Apache Kafka's with the Java connector while recording. */
  startCluster(options: { readonly registry?: boolean } = {}): Promise<Cluster> {
    const java = { pluginPath: process.env[this.#variable], jvmOptions: JVM_OPTIONS }
    const properties = { 'offset.flush.interval.ms': 200 }
    const connect = this.isRecording ? { properties, java } : { properties, strict: true }
    return startCluster({ ...CLUSTER_OPTIONS, ...options, connect })
  }

  resultOf(input: RecordedCase): RecordedResult {
    const result = this.#results.get(input.name)
    if (result?.inputHash === hashOf(input)) return result
    throw new Error(`${input.name} is new or has changed. Set ${this.#variable} to record it.`)
  }

  /** Records the observation, or compares it. A rejection and a failed task count as equal. */
  verify(input: RecordedCase, observed: Observation): void {
    if (this.isRecording) return this.#record(input, observed)

    const recorded = comparable(this.resultOf(input))
    if (input.difference === undefined) {
      expect(comparable(observed), `Error: ${observed.error ?? 'none'}`).toEqual(recorded)
    } else {
      expect(observed.error).toContain(strictModeProblem(''))
      expect(observed.error).toContain(input.difference)
      expect(comparable(observed), 'The case no longer differs').not.toEqual(recorded)
    }
  }

  #record(input: RecordedCase, { outcome, error = '', data }: Observation): void {
    const { name } = input
    const exception = error.match(/(?<=^|^Caused by: )[\w.$]+(?:Exception|Error)\b/gm)?.at(-1)
    this.#results.set(name, { name, inputHash: hashOf(input), outcome, exception, data })

    const lines = [...this.#results.values()].map((result) => `${JSON.stringify(result)}\n`)
    writeFileSync(this.#file, lines.toSorted().join(''))
  }
}

/** Runs a connector until it is rejected, it fails or `isDone` returns true, and then deletes it. */
export async function observeConnector(
  k: Cluster,
  name: string,
  settings: ConnectorSettings,
  isDone: () => boolean | Promise<boolean>,
): Promise<Observation> {
  const config = Object.entries(settings).map(([key, value]) => [key, String(value)])
  const created = await send(k, 'PUT', `connectors/${name}/config`, Object.fromEntries(config))
  if (created.status === 400) return { outcome: 'rejected', error: created.text }
  if (created.status >= 300) throw new Error(`Cannot create ${name}: ${created.text}`)

  let error: string | undefined
  try {
    await waitUntil(async () => {
      const hasFinished = await isDone()
      const status = await k.connect.status(name).catch(() => null)
      error = status?.connector.trace ?? status?.tasks.find(({ trace }) => trace)?.trace
      return hasFinished || error !== undefined
    })
  } finally {
    await send(k, 'DELETE', `connectors/${name}`)
  }
  return error === undefined ? { outcome: 'running' } : { outcome: 'failed', error }
}

/** Whether a sink has committed `count` records, over all of its partitions. */
export async function hasCommitted(k: Cluster, name: string, count: number): Promise<boolean> {
  const offsets = await k.admin.groups.offsets(`connect-${name}`)
  return [...offsets.values()].reduce((sum, { offset }) => sum + offset, 0) >= count
}

/** Retries during a rebalance. */
async function send(k: Cluster, method: string, path: string, body?: unknown) {
  const headers = { 'content-type': 'application/json' }
  let response = { status: 0, text: '' }
  await waitUntil(async () => {
    const url = new URL(path, k.connect.url)
    const sent = await fetch(url, { method, headers, body: JSON.stringify(body) })
    response = { status: sent.status, text: await sent.text() }
    return sent.status !== 409
  })
  return response
}

function comparable({ outcome, data }: Observation) {
  return { outcome: outcome === 'rejected' ? 'failed' : outcome, data }
}

function hashOf(input: RecordedCase): string {
  const text = JSON.stringify({ ...input, difference: undefined }, (_, value: unknown) =>
    typeof value === 'bigint' ? String(value) : value,
  )
  return createHash('sha256').update(text).digest('hex').slice(0, 8)
}
