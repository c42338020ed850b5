import { createClient, type Admin, type Client } from '../../../src/client/index.ts'
import { AlterOperation, ConfigResourceType } from '../../../src/client/admin/admin-configs.ts'
import { KafkaError } from '../../../src/client/kafka-error.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import type { Address } from '../../../src/ports/network.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { faultTopic, type Fault } from '../../simulator/plan/fault.ts'
import type { TopicPlan } from '../../simulator/plan/plan.ts'
import { reassignmentOf } from '../../simulator/plan/reassignment.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'

/** Creates a plan's topics and sends its administrative faults. */
export class BackendAdmin {
  readonly #client: Client
  readonly #admin: Admin

  constructor(bootstrap: readonly Address[]) {
    this.#client = createClient({
      bootstrapServers: bootstrap.map(({ host, port }) => `${host}:${port}`).join(','),
      clientId: 'administrator',
      ports: realPorts(),
      properties: {
        'request.timeout.ms': '2000',
        'default.api.timeout.ms': '20000',
        'reconnect.backoff.max.ms': '400',
      },
    })
    this.#admin = this.#client.admin()
  }

  async createTopics(topics: readonly TopicPlan[]): Promise<void> {
    try {
      await this.#admin.createTopics(topics)
    } catch (error) {
      // After a timeout, the retry may find the topic that the first attempt created.
      if (!(error instanceof KafkaError) || error.errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
        throw error
    }
  }

  async deleteTopics(names: readonly string[]): Promise<void> {
    await this.#admin.deleteTopics(names)
  }

  /** Sends the fault's admin request. Rejects if the cluster does. */
  async send(fault: Fault, topics: readonly TopicPlan[]): Promise<void> {
    const name = faultTopic(fault)
    switch (fault.kind) {
      case 'elect-preferred':
        return throwIfAllFailed(await this.#admin.reassignments.elect('PREFERRED', null))
      case 'create-partitions':
        await this.#admin.createPartitions(name, fault.params.count)
        return
      case 'recreate-topic':
        await this.#admin.deleteTopics([name])
        await this.createTopics(topics.filter((topic) => topic.name === name))
        return
      case 'reassign-topic':
        return throwIfAllFailed(
          await this.#admin.reassignments.alter(reassignmentOf(fault, topics)),
        )
      case 'alter-topic':
        await this.#admin.configs.alter({ type: ConfigResourceType.TOPIC, name }, [
          {
            name: fault.params.name,
            operation: AlterOperation.SET,
            value: fault.params.value,
          },
        ])
        return
      default:
        throw new ConfigError(`Fault "${fault.kind}" is not an admin operation`)
    }
  }

  async close(): Promise<void> {
    await this.#client.close()
  }
}

/** A request with one result per partition has applied unless every partition was rejected. */
function throwIfAllFailed(results: ReadonlyMap<string, KafkaError | null>): void {
  const errors = [...results.values()].filter((error) => error !== null)
  if (errors[0] !== undefined && errors.length === results.size) throw errors[0]
}
