import { createKafkajsFactory, type KafkajsFactory } from '../../campaigns/kafkajs/kafkajs-actor.ts'
import { usesKafkajs } from '../../simulator/plan/client-names.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import type { KafkajsPlan } from '../../simulator/plan/workload-plan.ts'
import type { RunOptions } from '../../simulator/run/run-plan.ts'

/** The run options for a plan's kafkajs clients. kafkajs is loaded only if the plan has any. */
export function kafkajsClients(plan: Plan): Pick<RunOptions, 'createKafkajs'> {
  if (!plan.workload.some(usesKafkajs)) return {}
  const create: KafkajsFactory = createKafkajsFactory()
  return { createKafkajs: (client, context) => [create(client, context)] }
}

/** A producer and a group of three members. */
export function kafkajs(shape: Partial<KafkajsPlan>): KafkajsPlan {
  return {
    kind: 'kafkajs',
    name: 'kafkajs',
    topic: 't',
    partitions: [0, 1, 2],
    groupId: 'g',
    members: 3,
    idempotent: true,
    everyMs: 40,
    ...shape,
  }
}
