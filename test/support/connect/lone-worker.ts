import type { Plugin, Properties } from '../../../connect/api/plugin-types.ts'
import { parseDistributedConfig } from '../../../connect/config/worker-config.ts'
import { builtinPlugins } from '../../../connect/main/builtin-plugins.ts'
import { Plugins } from '../../../connect/plugins/plugins.ts'
import { causesOf } from '../../../connect/runtime/errors/failure-trace.ts'
import { kafkaClients } from '../../../connect/runtime/kafka-clients.ts'
import type { OffsetStore } from '../../../connect/store/offset-store.ts'
import type { PluginIsolation } from '../../../connect/runtime/plugin-isolation.ts'
import { Worker } from '../../../connect/runtime/worker.ts'
import { groupOffsets } from '../../../connect/store/group-stores.ts'
import { taskName } from '../../../connect/common/task-id.ts'
import { createWorkerLogger } from '../../../connect/common/worker-event.ts'
import type { ClientPorts } from '../../../src/client/index.ts'
import { Redactor } from '../../../src/base/redaction.ts'

const STRING = 'org.apache.kafka.connect.storage.StringConverter'

/** A worker in group `g` without a herder. The test starts its only task. */
export class LoneWorker {
  readonly states: string[] = []
  readonly traces: string[] = []
  /** The worker's log messages. */
  readonly messages: string[] = []
  readonly #offsets: OffsetStore
  readonly worker: Worker

  constructor(
    bootstrapServers: string,
    ports: ClientPorts,
    plugin: Plugin | null,
    isExactlyOnce: boolean,
    more: { readonly properties?: Properties; readonly isolation?: PluginIsolation } = {},
  ) {
    const servers = { 'bootstrap.servers': bootstrapServers }
    const properties = {
      ...servers,
      'key.converter': STRING,
      'value.converter': STRING,
      'group.id': 'g',
      'config.storage.topic': 'configs',
      'status.storage.topic': 'statuses',
      'offset.storage.topic': 'offsets',
      'offset.storage.partitions': '1',
      'offset.storage.replication.factor': '1',
      'exactly.once.source.support': isExactlyOnce ? 'enabled' : 'disabled',
      ...more.properties,
    }
    const worker = parseDistributedConfig(
      properties,
      createWorkerLogger(() => undefined, null),
    )
    const group = groupOffsets(worker, ports, () => undefined)
    this.#offsets = group.openOffsets({
      topic: 'offsets',
      consumer: { ...servers, 'isolation.level': 'read_committed' },
      producer: servers,
      admin: servers,
    })
    this.worker = new Worker(
      {
        worker,
        plugins: new Plugins([...builtinPlugins, ...(plugin === null ? [] : [plugin])]),
        clients: kafkaClients(ports),
        offsets: this.#offsets,
        clock: ports.clock,
        random: ports.random,
        emit: ({ message }) => void this.messages.push(message),
        traceOf: causesOf,
        redactor: new Redactor(),
        ...(more.isolation && { isolation: more.isolation }),
        group,
      },
      {
        onConnector: (name, state) => this.states.push(`${name} ${state}`),
        onTask: (id, state, trace) => {
          this.states.push(`${taskName(id)} ${state}`)
          if (trace !== null) this.traces.push(trace)
        },
        onTopicUsed: () => undefined,
        onReconfiguration: () => undefined,
      },
    )
  }

  async start(connectorProperties: Properties, taskProperties: Properties = {}): Promise<this> {
    await this.#offsets.open()
    this.worker.startTask({
      id: { connector: 'c', task: 0 },
      connectorProperties: { name: 'c', 'connector.class': 'Scripted', ...connectorProperties },
      taskProperties,
      target: 'STARTED',
      taskCount: 1,
    })
    return this
  }

  async stop(): Promise<void> {
    await this.worker.stop()
    await this.#offsets.close()
  }
}
