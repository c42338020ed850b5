// A sink that posts its records in batches. The setting `bug` selects a classic mistake.
import {
  defineConfig,
  RetriableConnectError,
  type Properties,
  type SinkConnectorPlugin,
  type SinkRecord,
  type SinkTask,
} from 'kafkette/connect'

const BATCH_RECORDS = 40

const config = defineConfig({
  'webhook.url': { type: 'string', documentation: 'The URL to post batches to.' },
  bug: {
    type: 'string',
    default: 'none',
    valid: '[none, commit-before-flush, ignored-status]',
    documentation: 'The mistake to make.',
  },
})

export const webhookSink: SinkConnectorPlugin = {
  kind: 'sink',
  className: 'example.WebhookSinkConnector',
  version: '1.0.0',
  config,
  create: () => {
    let properties: Properties = {}
    return {
      start: (given) => void (properties = given),
      taskConfigs: (maxTasks) => Array.from({ length: maxTasks }, () => properties),
    }
  },
  createTask: () => new WebhookTask(),
}

class WebhookTask implements SinkTask {
  #settings = { 'webhook.url': '', bug: 'none' }
  #batch: string[] = []

  start(properties: Properties): void {
    this.#settings = config.read(properties)
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    // After an error, the worker delivers `records` again, so they join the batch only afterwards.
    if (this.#batch.length >= BATCH_RECORDS) await this.#send()
    for (const { value } of records) if (typeof value === 'string') this.#batch.push(value)
  }

  /** The worker commits the offsets of all records so far once this has returned. */
  async flush(): Promise<void> {
    if (this.#settings.bug !== 'commit-before-flush') await this.#send()
  }

  async stop(): Promise<void> {
    await this.#send()
  }

  async #send(): Promise<void> {
    if (this.#batch.length === 0) return
    const { 'webhook.url': url, bug } = this.#settings
    const response = await fetch(url, { method: 'POST', body: this.#batch.join('\n') }).catch(
      () => {
        throw new RetriableConnectError('The webhook is not reachable')
      },
    )
    await response.body?.cancel()
    if (!response.ok && bug !== 'ignored-status') {
      throw new RetriableConnectError(`The webhook responded with ${response.status}`)
    }
    this.#batch = []
  }
}
