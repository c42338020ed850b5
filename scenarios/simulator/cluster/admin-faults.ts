import type { AdminOperation } from '../history/operation.ts'
import { faultTopic } from '../plan/fault.ts'
import { reassignmentOf } from '../plan/reassignment.ts'
import { beginOperation, errorNameOf, outcomeOf } from '../workload/outcome.ts'
import type { AdminDone } from './cluster-admin.ts'
import type { FaultContext, Injected, Injectors } from './fault-context.ts'

const PROCESS = 'nemesis'

interface Retry {
  readonly tries: number
  readonly delayMs: number
  readonly isRetriable: (errorName: string) => boolean
}

/** Like Kafka's admin client, this sends an idempotent request again if its connection failed. */
const ON_DISCONNECT: Retry = {
  tries: 5,
  delayMs: 50,
  isRetriable: (name) => name === 'DISCONNECTED',
}
/** A recreated topic must exist again at the end of the run. */
const UNTIL_CREATED: Retry = {
  tries: 50,
  delayMs: 200,
  isRetriable: (name) => name !== 'TOPIC_ALREADY_EXISTS',
}

/** Admin operations, all of which are recorded in the history. */
export const ADMIN_FAULTS: Injectors = {
  'elect-preferred': (context) =>
    retried(context, { op: 'elect', topic: '' }, (done) => context.admin.electPreferred(done)),
  'create-partitions': (context, fault) => {
    const topic = faultTopic(fault)
    return recorded(context, { op: 'create-partitions', topic }, (done) =>
      context.admin.createPartitions(topic, fault.params.count, done),
    )
  },
  'alter-topic': (context, fault) => {
    const topic = faultTopic(fault)
    const { name, value } = fault.params
    return retried(context, { op: 'alter-topic', topic }, (done) =>
      context.admin.alterTopic(topic, name, value, done),
    )
  },
  'reassign-topic': (context, fault) => {
    const wanted = reassignmentOf(fault, context.plan.topics)
    return retried(context, { op: 'reassign', topic: faultTopic(fault) }, (done) =>
      context.admin.reassign(wanted, done),
    )
  },
  'recreate-topic': (context, fault) => {
    const topic = faultTopic(fault)
    return recorded(
      context,
      { op: 'delete-topic', topic },
      (done) => context.admin.deleteTopic(topic, done),
      () => createAgain(context, topic),
    )
  },
}

function createAgain(context: FaultContext, name: string): void {
  const plan = context.plan.topics.find((topic) => topic.name === name)
  if (plan === undefined) return
  const operation = { op: 'create-topic', topic: name } as const
  retried(context, operation, (done) => context.admin.createTopic(plan, done), UNTIL_CREATED)
}

function retried(
  context: FaultContext,
  operation: AdminOperation,
  run: (done: AdminDone) => void,
  retry = ON_DISCONNECT,
): Injected {
  return recorded(context, operation, run, (error) => {
    const tries = retry.tries - 1
    if (error === null || !retry.isRetriable(errorNameOf(error)) || tries === 0) return
    context.admin.after(retry.delayMs, () => retried(context, operation, run, { ...retry, tries }))
  })
}

function recorded(
  { history }: FaultContext,
  operation: AdminOperation,
  run: (done: AdminDone) => void,
  next: AdminDone = () => undefined,
): Injected {
  const end = beginOperation({ history, process: PROCESS }, operation, (error) =>
    outcomeOf('admin', error),
  )
  run((error) => {
    end(error)
    next(error)
  })
  return null
}
