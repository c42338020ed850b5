// A sink connector: writes a line to a file for every reading that is too hot.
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
  file: { type: 'string', importance: 'high', documentation: 'Where the warnings go.' },
  'max.celsius': {
    type: 'double',
    default: 30,
    documentation: 'What is still no reason for a warning.',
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
      start: (given) => {
        properties = given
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

  /** Offsets are committed after this has resolved: after a crash, some records come twice and none is lost. */
  async put(records: readonly SinkRecord[]): Promise<void> {
    let lines = ''
    for (const record of records) {
      const [station, celsius] = ['station', 'celsius'].map((name) => field(record.value, name))
      if (typeof station !== 'string' || typeof celsius !== 'number') await this.#refuse(record)
      else if (celsius > this.#maxCelsius) lines += `${station}: ${celsius.toFixed(1)}\n`
    }
    if (lines !== '') await appendFile(this.#file, lines)
  }

  stop(): void {
    this.#context = null
  }

  /** To the dead letter queue if the connector has one, else the task fails. */
  async #refuse(record: SinkRecord): Promise<void> {
    const error = new DataError('a reading needs a station and a number in celsius')
    const errantRecords = this.#context?.errantRecords ?? null
    if (errantRecords === null) throw error
    await errantRecords.report(record, error)
  }
}

/** Values with a schema are structs, those without are maps. */
function field(value: Value, name: string): Value {
  if (value instanceof Struct) return value.get(name)
  return value instanceof Map ? ((value.get(name) as Value | undefined) ?? null) : null
}
