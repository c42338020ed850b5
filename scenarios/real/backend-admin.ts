import { createClient, type Admin, type Client } from '../../src/client/index.ts'
import { AlterOperation, ConfigResourceType } from '../../src/client/admin/admin-configs.ts'
import { KafkaError } from '../../src/client/kafka-error.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { Address } from '../../src/ports/network.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { electLeadersApi } from '../../src/wire/messages/43-elect-leaders.ts'
import { faultTopic, type Fault } from '../../simulator/plan/fault.ts'
import type { TopicPlan } from '../../simulator/plan/plan.ts'
import { reassignmentOf } from '../../simulator/plan/reassignment.ts'
import { realPorts } from '../../launch/real-ports.ts'

const TIMEOUT_MS = 5000
const PREFERRED = 0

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
        await this.#admin.request(
          electLeadersApi,
          { electionType: PREFERRED, topicPartitions: null, timeoutMs: TIMEOUT_MS },
          'controller',
        )
        return
      case 'create-partitions':
        await this.#admin.createPartitions(name, fault.params.count)
        return
      case 'recreate-topic':
        await this.#admin.deleteTopics([name])
        await this.#admin.createTopics(topics.filter((topic) => topic.name === name))
        return
      case 'reassign-topic':
        await this.#admin.reassignments.alter(reassignmentOf(fault, topics))
        return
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
