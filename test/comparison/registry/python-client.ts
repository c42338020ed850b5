// Python's confluent-kafka, through client.py.
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import type { Format } from '../../support/fixture/converter-pipeline.ts'
import { CREATED_MS, ID, orderDescriptors, SCHEMAS, TOTAL } from './orders.ts'
import { JSON_ORDER, PLAIN_ORDER, PROTOBUF_ORDER, type SerdeClient } from './serde-client.ts'

const SCRIPT = join(import.meta.dirname, 'client.py')

/** Prints a warning and returns false if a Python package is missing. Throws in CI. */
export function hasPythonClient(): boolean {
  if (spawnSync('python3', [SCRIPT], { input: '' }).status === 0) return true
  const message = 'python3 needs confluent-kafka[avro,json,protobuf,schemaregistry]'
  if (process.env.CI === 'true') throw new Error(message)
  console.warn(`Skipped: ${message}`)
  return false
}

/** One Python process. Calls must not overlap. */
export class PythonClient implements SerdeClient, AsyncDisposable {
  /** An object such as `{ $int: '1' }` stands for a Python value that JSON cannot represent. */
  readonly orders = {
    Avro: {
      ...PLAIN_ORDER,
      id: { $int: String(ID) },
      created: { $datetime: new Date(CREATED_MS).toISOString().replace('Z', '000+00:00') },
      total: { $decimal: TOTAL },
    },
    JsonSchema: { ...JSON_ORDER, id: { $int: String(ID) } },
    Protobuf: PROTOBUF_ORDER,
  }
  #process: LaunchedProcess | undefined
  #responses: AsyncIterator<string> | undefined

  async serializer(url: string, format: Format, topic: string) {
    const files = orderDescriptors('confluent/type/decimal.proto')
    const schemas = format === 'Protobuf' ? files : SCHEMAS[format]
    const number = await this.#call('create_serializer', url, format, schemas)
    return async () => {
      const hex = await this.#call('serialize', number, topic, this.orders[format])
      return Buffer.from(hex as string, 'hex')
    }
  }

  deserialize(url: string, format: Format, topic: string, bytes: Buffer) {
    return this.#call('deserialize', url, format, topic, bytes.toString('hex'))
  }

  /** Calls a method of `SchemaRegistryClient`. Rejects with `status` and `errorCode`. */
  callRegistry(config: object, method: string, ...args: unknown[]) {
    return this.#call('call_registry', config, method, args)
  }

  async [Symbol.asyncDispose]() {
    await this.#process?.stop()
  }

  async #call(...request: unknown[]): Promise<unknown> {
    const python = (this.#process ??= new LaunchedProcess(['python3', SCRIPT], {
      maxOutputChars: 2000,
    }))
    this.#responses ??= createInterface(python.child.stdout)[Symbol.asyncIterator]()
    python.child.stdin.write(`${JSON.stringify(request)}\n`)
    const line = await this.#responses.next()
    if (line.done === true) throw python.exitError()
    const { result, error } = JSON.parse(line.value) as { result: unknown; error?: Error }
    if (error !== undefined) throw Object.assign(new Error(error.message), error)
    return result
  }
}
