import type { AdminOperation } from '../history/operation.ts'
import { faultTopic, type Fault, type FaultKind } from '../plan/fault.ts'
import { reassignmentOf } from '../plan/reassignment.ts'
import { beginOperation, errorNameOf, outcomeOf } from '../workload/outcome.ts'
import type { AdminDone, ClusterAdmin } from './cluster-admin.ts'
import type { FaultContext, Injected } from './fault-context.ts'

const PROCESS = 'nemesis'
const RECREATE_RETRY_MS = 200
const RECREATE_TRIES = 50

type AdminInjectors = {
  readonly [K in FaultKind]?: (
    context: FaultContext,
    admin: ClusterAdmin,
    fault: Fault<K>,
  ) => Injected
}

/** Admin operations, all of which are recorded in the history. */
export const ADMIN_FAULTS: AdminInjectors = {
  'elect-preferred': (context, admin) => {
    recorded(context, { op: 'elect', topic: '' }, (done) => admin.electPreferred(done))
    return null
  },
  'create-partitions': (context, admin, fault) => {
    const topic = faultTopic(fault)
    recorded(context, { op: 'create-partitions', topic }, (done) =>
      admin.createPartitions(topic, fault.params.count, done),
    )
    return null
  },
  'alter-topic': (context, admin, fault) => {
    const topic = faultTopic(fault)
    const { name, value } = fault.params
    recorded(context, { op: 'alter-topic', topic }, (done) =>
      admin.alterTopic(topic, name, value, done),
    )
    return null
  },
  'reassign-topic': (context, admin, fault) => {
    const wanted = reassignmentOf(fault, context.plan.topics)
    recorded(context, { op: 'reassign', topic: faultTopic(fault) }, (done) =>
      admin.reassign(wanted, done),
    )
    return null
  },
  'recreate-topic': (context, admin, fault) => {
    const topic = faultTopic(fault)
    recorded(
      context,
      { op: 'delete-topic', topic },
      (done) => admin.deleteTopic(topic, done),
      () => createAgain(context, admin, topic, RECREATE_TRIES),
    )
    return null
  },
}

/** Retries, because the topic must exist again at the end of the run. */
function createAgain(
  context: FaultContext,
  admin: ClusterAdmin,
  name: string,
  tries: number,
): void {
  const plan = context.plan.topics.find((topic) => topic.name === name)
  if (plan === undefined || tries === 0) return
  recorded(
    context,
    { op: 'create-topic', topic: name },
    (done) => admin.createTopic(plan, done),
    (error) => {
      if (error === null || errorNameOf(error) === 'TOPIC_ALREADY_EXISTS') return
      admin.after(RECREATE_RETRY_MS, () => createAgain(context, admin, name, tries - 1))
    },
  )
}

function recorded(
  { history }: FaultContext,
  operation: AdminOperation,
  run: (done: AdminDone) => void,
  next: AdminDone = () => undefined,
): void {
  const end = beginOperation({ history, process: PROCESS }, operation, (error) =>
    outcomeOf('admin', error),
  )
  run((error) => {
    end(error)
    next(error)
  })
}
