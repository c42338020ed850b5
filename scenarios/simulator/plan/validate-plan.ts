import { ConfigError } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import {
  clientNamesOf,
  hasTransactions,
  internalTopicsOf,
  transactionalIdsOf,
} from './client-names.ts'
import { nodesOf } from './cluster-nodes.ts'
import {
  faultName,
  FAULTS,
  faultTopic,
  parseTarget,
  SELECTORS,
} from '../../../failures/faults/index.ts'
import type { Fault } from './fault.ts'
import { planSchema, type Plan } from './plan.ts'
import { DEAD_LETTERS } from './poison.ts'
import { assertValid } from '../../../src/base/value-schema.ts'
import { MAX_IDEMPOTENT_IN_FLIGHT, type CopierPlan, type WorkloadPlan } from './workload-plan.ts'

const OFFSETS_TOPIC = '__consumer_offsets'
/** Saved schedules may have any target for these. */
const IGNORE_TARGET = new Set(['power-cut-all', 'elect-preferred'])

interface Names {
  readonly nodes: readonly string[]
  readonly clients: readonly string[]
  readonly topics: readonly string[]
  readonly internalTopics: readonly string[]
  readonly groups: readonly string[]
  readonly transactionalIds: readonly string[]
}

/** Throws a one-line `ConfigError` with the path of the field unless `plan` can be run. */
export function validatePlan(plan: unknown): Plan {
  assertValid(planSchema, plan, 'plan')
  const names: Names = {
    nodes: nodesOf(plan.cluster).map(({ name }) => name),
    clients: plan.workload.flatMap(clientNamesOf),
    topics: plan.topics.map(({ name }) => name),
    internalTopics: plan.workload.flatMap(internalTopicsOf),
    groups: plan.workload.flatMap((client) => ('groupId' in client ? [client.groupId] : [])),
    transactionalIds: transactionalIdsOf(plan.workload),
  }
  checkCluster(plan)
  checkUnique(names.topics, 'plan.topics')
  checkUnique([...names.nodes, ...names.clients], 'plan.workload')
  for (const [index, client] of plan.workload.entries()) {
    checkClient(client, plan, names, `plan.workload[${index}]`)
  }
  let lastMs = 0
  for (const [index, fault] of plan.faults.entries()) {
    const path = `plan.faults[${index}]`
    checkFault(fault, names, path)
    if (fault.atMs < lastMs) {
      fail(`${path}.atMs`, `faults must be sorted by time, but ${fault.atMs} follows ${lastMs}`)
    }
    lastMs = fault.atMs
  }
  return plan
}

function fail(path: string, problem: string): never {
  throw new ConfigError(`${path}: ${problem}`)
}

function checkKnown(what: string, name: string, known: readonly string[], path: string): void {
  if (!known.includes(name)) fail(path, `unknown ${what} "${name}"${didYouMean(name, known)}`)
}

function checkUnique(names: readonly string[], path: string): void {
  const seen = new Set<string>()
  for (const name of names) {
    if (seen.has(name)) fail(path, `duplicate name "${name}"`)
    seen.add(name)
  }
}

function checkCluster({ cluster, topics }: Plan): void {
  const { layout, brokers, controllers, network, disk } = cluster
  const atMost = (path: string, value: number, name: string, limit: number): void => {
    if (value > limit) fail(`plan.${path}`, `expected at most ${name} (${limit}), found ${value}`)
  }
  if (layout === 'combined') atMost('cluster.controllers', controllers, 'brokers', brokers)
  const initialVoters = cluster.dynamicQuorum?.initialVoters ?? 0
  atMost('cluster.dynamicQuorum.initialVoters', initialVoters, 'controllers', controllers)
  atMost('cluster.network.minUs', network.minUs, 'maxUs', network.maxUs)
  atMost('cluster.disk.fsyncMinUs', disk.fsyncMinUs, 'fsyncMaxUs', disk.fsyncMaxUs)
  for (const [index, { replicationFactor }] of topics.entries()) {
    atMost(`topics[${index}].replicationFactor`, replicationFactor, 'cluster.brokers', brokers)
  }
}

function checkClient(client: WorkloadPlan, plan: Plan, names: Names, path: string): void {
  if (client.kind === 'voter-changer') {
    const known = nodesOf(plan.cluster).flatMap((node) => (node.isController ? [node.name] : []))
    for (const name of client.controllers)
      checkKnown('controller', name, known, `${path}.controllers`)
  }
  if (!('topic' in client)) return
  checkKnown('topic', client.topic, names.topics, `${path}.topic`)
  if ('partitions' in client) checkPartitions(client.topic, client.partitions, plan, path)
  if (
    client.kind === 'producer' &&
    client.idempotent &&
    client.inFlight > MAX_IDEMPOTENT_IN_FLIGHT
  ) {
    const expected = `at most ${MAX_IDEMPOTENT_IN_FLIGHT} for an idempotent producer`
    fail(`${path}.inFlight`, `expected ${expected}, found ${client.inFlight}`)
  }
  if (client.kind === 'copier') checkCopier(client, plan, names, path)
  if (client.kind === 'group' && (client.late?.members ?? 0) >= client.members) {
    fail(`${path}.late.members`, `expected fewer than the group's ${client.members} members`)
  }
  const hasDeadLetters =
    (client.kind === 'group' && client.poison === 'dead-letter') ||
    (client.kind === 'connect-group' && client.poisonEvery !== undefined)
  if (hasDeadLetters && !names.topics.includes(DEAD_LETTERS)) {
    fail(path, `this client needs a topic named "${DEAD_LETTERS}" in plan.topics`)
  }
}

function checkPartitions(topic: string, used: readonly number[], plan: Plan, path: string): void {
  const count = plan.topics.find(({ name }) => name === topic)?.partitions ?? 0
  const missing = used.find((partition) => partition >= count)
  if (missing !== undefined) {
    fail(`${path}.partitions`, `topic "${topic}" has no partition ${missing}`)
  }
}

function checkCopier(copier: CopierPlan, plan: Plan, names: Names, path: string): void {
  const { topic, into, partitions, library } = copier
  checkKnown('topic', into, names.topics, `${path}.into`)
  if (into === topic) fail(`${path}.into`, `cannot copy topic "${topic}" into itself`)
  if (library !== 'kafkajs') return
  checkPartitions(into, partitions, plan, path)
  const written = plan.workload
    .filter(hasTransactions)
    .map((client) => ('into' in client ? client.into : 'topic' in client && client.topic))
  if (written.includes(topic)) {
    fail(path, `kafkajs may receive aborted records of ${topic}; use a non-transactional input`)
  }
}

function checkFault(fault: Fault, names: Names, path: string): void {
  const { kind, atMs, untilMs } = fault
  if (untilMs !== undefined && FAULTS[kind].lasts !== true) {
    fail(`${path}.untilMs`, `${faultName(kind)} has no duration; remove untilMs`)
  }
  if (untilMs !== undefined && untilMs <= atMs) {
    fail(`${path}.untilMs`, `expected a time after atMs (${atMs}), found ${untilMs}`)
  }
  if (FAULTS[kind].targets === 'cluster') return checkWholeCluster(fault, `${path}.target`)
  if (FAULTS[kind].targets !== 'topic') return checkTarget(fault, names, `${path}.target`)
  const internal = kind === 'alter-topic' ? names.internalTopics : []
  checkKnown('topic', faultTopic(fault), [...names.topics, ...internal], path)
}

function checkWholeCluster({ kind, target }: Fault, path: string): void {
  if (target === 'all' || IGNORE_TARGET.has(kind)) return

  fail(path, `${faultName(kind)} applies to the whole cluster; use "all" instead of "${target}"`)
}

function checkTarget({ kind, target: text }: Fault, names: Names, path: string): void {
  const { targets } = FAULTS[kind]
  const selectors = Object.keys(SELECTORS)
  const target = parseTarget(text)
  if (target === null) {
    fail(path, `expected a node, a client or one of ${selectors.join(', ')}, found "${text}"`)
  }
  if (target.kind === 'all') {
    if (targets === 'one-node') fail(path, `${faultName(kind)} applies to one node at a time`)
    return
  }
  if (target.kind === 'name') {
    checkKnown('node or client', text, [...names.nodes, ...names.clients, ...selectors], path)
  }
  const isClient = target.kind === 'name' && names.clients.includes(text)
  if (targets !== 'machine' && isClient !== (targets === 'client')) {
    const [wanted, found] = isClient ? ['nodes', 'client'] : ['clients', 'node']
    fail(path, `${faultName(kind)} applies to ${wanted}, but "${text}" is a ${found}`)
  }
  if (target.kind === 'coordinator') checkKnown('group', target.group, names.groups, path)
  if (target.kind === 'txn-coordinator') {
    checkKnown('transactional ID', target.transactionalId, names.transactionalIds, path)
  }
  if ('topic' in target) {
    const topics = [...names.topics, ...names.internalTopics, OFFSETS_TOPIC]
    checkKnown('topic', target.topic, topics, path)
  }
}
