// A source connector that generates one reading per second for each weather station.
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
    documentation: 'A comma-separated list of station names.',
  },
  topic: { type: 'string', default: 'weather', documentation: 'The topic to write to.' },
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

/** Distributes the stations among the tasks, which may run on other workers. */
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
  /** The number of each station's next reading. */
  readonly #next = new Map<string, number>()

  /** Resumes from each station's committed offset, even after a crash or on another worker. */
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
