// A sink connector that appends a line to a file for each reading above a temperature limit.
import { appendFile } from 'node:fs/promises'
import {
  DataError,
  defineConfig,
  Struct,
  type Properties,
  type SinkConnectorPlugin,
  type SinkRecord,
  type SinkTask,
  type SinkTaskContext,
  type Value,
} from 'kafkette/connect'

const config = defineConfig({
  file: { type: 'string', importance: 'high', documentation: 'The file to append warnings to.' },
  'max.celsius': {
    type: 'double',
    default: 30,
    documentation: 'The highest temperature that causes no warning.',
  },
})

export const warningSink: SinkConnectorPlugin = {
  kind: 'sink',
  className: 'weather.WarningSinkConnector',
  version: '1.0.0',
  config,
  create: () => {
    let properties: Properties = {}
    return {
      start: (connectorProperties) => {
        properties = connectorProperties
      },
      taskConfigs: (maxTasks) => Array.from({ length: maxTasks }, () => properties),
    }
  },
  createTask: () => new WarningTask(),
}

class WarningTask implements SinkTask {
  #context: SinkTaskContext | null = null
  #file = ''
  #maxCelsius = 0

  start(properties: Properties, context: SinkTaskContext): void {
    const { file, 'max.celsius': maxCelsius } = config.read(properties)
    this.#context = context
    this.#file = file
    this.#maxCelsius = maxCelsius
  }

  /** Offsets are committed after this resolves, so delivery is at least once. */
  async put(records: readonly SinkRecord[]): Promise<void> {
    let lines = ''
    for (const record of records) {
      const [station, celsius] = ['station', 'celsius'].map((name) => field(record.value, name))
      if (typeof station !== 'string' || typeof celsius !== 'number') await this.#reject(record)
      else if (celsius > this.#maxCelsius) lines += `${station}: ${celsius.toFixed(1)}\n`
    }
    if (lines !== '') await appendFile(this.#file, lines)
  }

  stop(): void {
    this.#context = null
  }

  /** Reports the record as errant, or fails the task if the connector has no error reporter. */
  async #reject(record: SinkRecord): Promise<void> {
    const error = new DataError('A reading needs a string "station" and a number "celsius"')
    const errantRecords = this.#context?.errantRecords ?? null
    if (errantRecords === null) throw error
    await errantRecords.report(record, error)
  }
}

/** A value is a Struct if it has a schema, and a Map otherwise. */
function field(value: Value, name: string): Value {
  if (value instanceof Struct) return value.get(name)
  return value instanceof Map ? ((value.get(name) as Value | undefined) ?? null) : null
}
