// A source that reads the lines of a journal. The setting `bug` selects a classic mistake.
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import {
  defineConfig,
  sourceRecord,
  type Properties,
  type SourceConnectorPlugin,
  type SourceRecord,
  type SourceTask,
  type SourceTaskContext,
} from 'kafkette/connect'

const config = defineConfig({
  journal: { type: 'string', documentation: 'The file to read.' },
  topic: { type: 'string', documentation: 'The topic to write to.' },
  bug: {
    type: 'string',
    default: 'none',
    valid: '[none, own-bookmark, off-by-one]',
    documentation: 'The mistake to make.',
  },
})

export const journalSource: SourceConnectorPlugin = {
  kind: 'source',
  className: 'example.JournalSourceConnector',
  version: '1.0.0',
  config,
  create: () => {
    let properties: Properties = {}
    return { start: (given) => void (properties = given), taskConfigs: () => [properties] }
  },
  createTask: () => new JournalTask(),
}

class JournalTask implements SourceTask {
  #settings = { journal: '', topic: '', bug: 'none' }
  #context: SourceTaskContext | null = null
  /** The index of the next line. */
  #next = 0

  start(properties: Properties, context: SourceTaskContext): void {
    this.#settings = config.read(properties)
    this.#context = context
    const { journal, bug } = this.#settings
    const stored = context.offset({ journal })?.next
    this.#next = Number(stored ?? 0)
    // The offset already is that of the next line.
    if (bug === 'off-by-one' && stored !== undefined) this.#next += 1
    if (bug === 'own-bookmark') this.#next = Number(readOrEmpty(`${journal}.bookmark`))
  }

  async poll(): Promise<readonly SourceRecord[]> {
    const { journal, topic, bug } = this.#settings
    await this.#context?.sleep(100)
    const lines = readOrEmpty(journal).split('\n').slice(this.#next, -1)
    const records = lines.map((value) =>
      sourceRecord({
        topic,
        value,
        sourcePartition: { journal },
        sourceOffset: { next: ++this.#next },
      }),
    )
    // Kafka has not acknowledged these records yet.
    if (bug === 'own-bookmark') {
      const temporary = `${journal}.${crypto.randomUUID()}`
      writeFileSync(temporary, String(this.#next))
      renameSync(temporary, `${journal}.bookmark`)
    }
    return records
  }

  stop(): void {
    this.#context = null
  }
}

function readOrEmpty(path: string): string {
  return existsSync(path) ? readFileSync(path, 'utf8') : ''
}
