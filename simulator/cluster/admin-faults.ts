import type { AdminOperation } from '../history/operation.ts'
import { faultTopic } from '../plan/fault.ts'
import { reassignmentOf } from '../plan/reassignment.ts'
import { beginOperation, errorNameOf, outcomeOf } from '../workload/outcome.ts'
import type { AdminDone } from './cluster-admin.ts'
import type { FaultContext, Injected, Injectors } from './fault-context.ts'

const PROCESS = 'nemesis'
const RECREATE_RETRY_MS = 200
const RECREATE_TRIES = 50
const RESEND_MS = 50
const SEND_TRIES = 5

/** Admin operations, all of which are recorded in the history. */
export const ADMIN_FAULTS: Injectors = {
  'elect-preferred': (context) =>
    resent(context, { op: 'elect', topic: '' }, (done) => context.admin.electPreferred(done)),
  'create-partitions': (context, fault) => {
    const topic = faultTopic(fault)
    return recorded(context, { op: 'create-partitions', topic }, (done) =>
      context.admin.createPartitions(topic, fault.params.count, done),
    )
  },
  'alter-topic': (context, fault) => {
    const topic = faultTopic(fault)
    const { name, value } = fault.params
    return resent(context, { op: 'alter-topic', topic }, (done) =>
      context.admin.alterTopic(topic, name, value, done),
    )
  },
  'reassign-topic': (context, fault) => {
    const wanted = reassignmentOf(fault, context.plan.topics)
    return resent(context, { op: 'reassign', topic: faultTopic(fault) }, (done) =>
      context.admin.reassign(wanted, done),
    )
  },
  'recreate-topic': (context, fault) => {
    const topic = faultTopic(fault)
    return recorded(
      context,
      { op: 'delete-topic', topic },
      (done) => context.admin.deleteTopic(topic, done),
      () => createAgain(context, topic, RECREATE_TRIES),
    )
  },
}

/** Retries, because the topic must exist again at the end of the run. */
function createAgain(context: FaultContext, name: string, tries: number): void {
  const plan = context.plan.topics.find((topic) => topic.name === name)
  if (plan === undefined || tries === 0) return
  recorded(
    context,
    { op: 'create-topic', topic: name },
    (done) => context.admin.createTopic(plan, done),
    (error) => {
      if (error === null || errorNameOf(error) === 'TOPIC_ALREADY_EXISTS') return
      context.admin.after(RECREATE_RETRY_MS, () => createAgain(context, name, tries - 1))
    },
  )
}

/** Sends an idempotent request again if its connection failed, as Kafka's admin client does. */
function resent(
  context: FaultContext,
  operation: AdminOperation,
  run: (done: AdminDone) => void,
  tries = SEND_TRIES,
): Injected {
  return recorded(context, operation, run, (error) => {
    if (error === null || errorNameOf(error) !== 'DISCONNECTED' || tries === 1) return
    context.admin.after(RESEND_MS, () => resent(context, operation, run, tries - 1))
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
