// A source connector: one reading a second of each weather station.
import {
  defineConfig,
  FLOAT64_SCHEMA,
  INT64_SCHEMA,
  sourceRecord,
  STRING_SCHEMA,
  Struct,
  structSchema,
  type Properties,
  type SourceConnector,
  type SourceConnectorPlugin,
  type SourceRecord,
  type SourceTask,
  type SourceTaskContext,
} from 'kafkette/connect'

const config = defineConfig({
  stations: {
    type: 'list',
    valid: 'non-empty list',
    importance: 'high',
    documentation: 'Names of the stations, with commas between them.',
  },
  topic: { type: 'string', default: 'weather', documentation: 'Where the readings go.' },
})
const READING = structSchema(
  { station: STRING_SCHEMA, number: INT64_SCHEMA, celsius: FLOAT64_SCHEMA },
  { name: 'weather.Reading' },
)

export const weatherSource: SourceConnectorPlugin = {
  kind: 'source',
  className: 'weather.WeatherSourceConnector',
  version: '1.0.0',
  config,
  create: () => new WeatherConnector(),
  createTask: () => new WeatherTask(),
}

/** Deals the stations out to the tasks, which may run on other workers. */
class WeatherConnector implements SourceConnector {
  #properties: Properties = {}

  start(properties: Properties): void {
    this.#properties = properties
  }

  taskConfigs(maxTasks: number): readonly Properties[] {
    const { stations } = config.read(this.#properties)
    const count = Math.min(maxTasks, stations.length)
    return Array.from({ length: count }, (_, task) => ({
      ...this.#properties,
      stations: stations.filter((_name, index) => index % count === task).join(','),
    }))
  }
}

class WeatherTask implements SourceTask {
  #context: SourceTaskContext | null = null
  #topic = ''
  /** The next reading, by station. */
  readonly #next = new Map<string, number>()

  /** The worker knows how far each station was read, and tells it here: also after a crash, and on another worker. */
  start(properties: Properties, context: SourceTaskContext): void {
    const { stations, topic } = config.read(properties)
    this.#context = context
    this.#topic = topic
    for (const station of stations) {
      this.#next.set(station, Number(context.offset({ station })?.next ?? 1))
    }
  }

  async poll(): Promise<readonly SourceRecord[]> {
    await this.#context?.sleep(1000)
    return [...this.#next].map(([station, number]) => {
      this.#next.set(station, number + 1)
      return this.#record(station, number)
    })
  }

  stop(): void {
    this.#context = null
  }

  #record(station: string, number: number): SourceRecord {
    const celsius = 15 + 20 * Math.sin(number / 5)
    return sourceRecord({
      topic: this.#topic,
      keySchema: STRING_SCHEMA,
      key: station,
      value: new Struct(READING, { station, number, celsius }),
      sourcePartition: { station },
      sourceOffset: { next: number + 1 },
    })
  }
}
