// A foreign-key join (KIP-213). Each left row subscribes to its foreign key through one internal
// topic, and the right table responds with its value, now and on every update, through another.
import type { StreamPartitioner } from '../../api/processor.ts'
import type { TableUpdate } from '../../api/record.ts'
import type { StoreBuilder } from '../../api/store-builder.ts'
import type { TimestampedKeyValueStore } from '../../api/stores.ts'
import { serdeOption } from '../../serdes/serde-option.ts'
import { Serdes } from '../../serdes/serdes.ts'
import { Stores } from '../../state/stores.ts'
import { checkCallback, checkOptions, type Callback } from '../api/arguments.ts'
import { forwardAs, type DslGraph, type DslNode, type Operator } from '../graph/dsl-graph.ts'
import { parseMaterialized, planStore, withChangelogHeaders } from '../graph/materialized.ts'
import type { JoinType, OperatorOptions, TableLookup, TablePlan } from '../graph/plans.ts'
import { writeInternalTopic, type RepartitionTopic } from '../graph/repartition.ts'
import { checkPartitioner } from '../operators/stream-operators.ts'
import { addTableSource, TABLE_OPTIONS } from '../operators/table-operators.ts'
import { JOIN_METHODS } from './stream-table-join.ts'
import {
  Instruction,
  responseSerde,
  SubscriptionFormats,
  type JoinSubscription,
  type SubscriptionResponse,
} from './subscription-formats.ts'

type SubscriptionStore = TimestampedKeyValueStore<Buffer, JoinSubscription>

export interface ForeignKeyJoinOptions extends OperatorOptions {
  readonly partitioner?: unknown
  readonly otherPartitioner?: unknown
}

export function addForeignKeyJoin(
  [left, right]: readonly [TablePlan, TablePlan],
  type: JoinType,
  extractor: unknown,
  joiner: unknown,
  options: ForeignKeyJoinOptions = {},
): TablePlan {
  const method = JOIN_METHODS[type]
  const extract = checkCallback(`foreign key extractor of ${method}`, extractor)
  const join = checkCallback(`joiner of ${method}`, joiner)
  checkOptions(method, options, [...TABLE_OPTIONS, 'partitioner', 'otherPartitioner'])
  const materialized = parseMaterialized(method, options.materialized)
  const toLeft = byKey(`partitioner of ${method}`, options.partitioner)
  const toRight = byKey(`otherPartitioner of ${method}`, options.otherPartitioner)
  right.enableOldValues(true)
  left.enableOldValues(true)
  const { graph } = left
  const names = joinNames(graph, options.name)
  const formats = new SubscriptionFormats(names.subscriptions.topic, {
    primaryKey: serdeOption('keySerde', left.keySerde),
    foreignKey: serdeOption('keySerde', right.keySerde),
    leftValue: serdeOption('valueSerde', left.valueSerde),
  })
  const store = subscriptionStore(names.store, formats)
  const send = graph.addOperator(names.send, [left.node], subscribe(formats, type, extract))
  const subscriptions = addInternalTopic(graph, [send], {
    ...names.subscriptions,
    keySerde: right.keySerde,
    valueSerde: formats.subscriptionSerde(),
    partitioner: toRight,
  })
  graph.copartition(right.sources, [subscriptions.name])
  const keep = keepSubscriptions(formats, store.name)
  const received = graph.addOperator(names.receive, [subscriptions], keep, [store])
  const rights = right.lookup()
  const responders = [
    graph.addOperator(names.respond, [received], respond(rights), rights.stores),
    graph.addOperator(names.notify, [right.node], notifySubscribers(formats, store.name), [store]),
  ]
  const responses = addInternalTopic(graph, responders, {
    ...names.responses,
    keySerde: left.keySerde,
    valueSerde: responseSerde(serdeOption('valueSerde', right.valueSerde)),
    partitioner: toLeft ?? ((_topic, _key, value) => (value as SubscriptionResponse).partition),
  })
  const sources = graph.copartition(left.sources, [responses.name])
  const lefts = left.lookup()
  const resolve = resolveResponses(formats, lefts, type, join)
  const node = graph.addOperator(names.resolve, [responses], resolve, lefts.stores)
  const result = planStore(graph, 'KTABLE-FK-JOIN-OUTPUT', materialized, {
    keySerde: left.keySerde,
  })
  return addTableSource({ graph, node, sources }, names.result, result)
}

/** The order of the properties is the order in which Java generates the names. */
function joinNames(graph: DslGraph, given: string | undefined) {
  const name = (prefix: string, suffix: string): string =>
    graph.nodeName(`KTABLE-FK-JOIN-SUBSCRIPTION-${prefix}`, given, suffix)
  const ends = (suffix: string): { sinkName: string; sourceName: string } => ({
    sinkName: graph.nodeName('KTABLE-SINK', given, `${suffix}-sink`),
    sourceName: graph.nodeName('KTABLE-SOURCE', given, `${suffix}-source`),
  })
  const topic = `${name('REGISTRATION', '-subscription-registration')}-topic`
  return {
    send: name('REGISTRATION', '-subscription-registration-processor'),
    subscriptions: { topic, ...ends('-subscription-registration') },
    store: name('STATE-STORE', '-subscription-store'),
    receive: name('PROCESSOR', '-subscription-receive'),
    respond: name('PROCESSOR', '-subscription-join-foreign'),
    notify: name('PROCESSOR', '-foreign-join-subscription'),
    responses: {
      topic: `${name('RESPONSE', '-subscription-response')}-topic`,
      ...ends('-subscription-response'),
    },
    resolve: name('RESPONSE-RESOLVER-PROCESSOR', '-subscription-response-resolver'),
    result: graph.nodeName('KTABLE-FK-JOIN-OUTPUT', given, '-result'),
  }
}

/** The tables' values are not available where the join's messages are partitioned. */
function byKey(role: string, option: unknown): StreamPartitioner | undefined {
  const partitioner = checkPartitioner(role, option)
  if (partitioner === undefined) return undefined
  return (topic, key, _value, count) => (key === null ? null : partitioner(topic, key, null, count))
}

function subscriptionStore(name: string, formats: SubscriptionFormats): StoreBuilder {
  const valueSerde = formats.subscriptionSerde(`${name}-changelog`)
  return withChangelogHeaders(
    Stores.timestampedKeyValue(name, { keySerde: Serdes.bytes(), valueSerde }),
  )
}

function addInternalTopic(
  graph: DslGraph,
  parents: readonly DslNode[],
  internal: RepartitionTopic,
): DslNode {
  const names = parents.map(({ name }) => name)
  return graph.add({
    name: internal.sourceName,
    parents,
    write: (topology) => writeInternalTopic(topology, names, internal),
  })
}

function subscribe(
  formats: SubscriptionFormats,
  type: JoinType,
  extract: Callback,
): Operator<TableUpdate<unknown>> {
  return (context) => (record) => {
    const { applicationId, partition } = context
    const { key: primaryKey } = record
    const { newValue, oldValue } = record.value
    if (newValue === null && oldValue === null) return
    const oldKey = oldValue === null ? null : extract(oldValue, primaryKey)
    const newKey = newValue === null ? null : extract(newValue, primaryKey)
    const hash = formats.hash(applicationId, newValue)
    const send = (foreignKey: unknown, instruction: number): void =>
      forwardAs(context, record, foreignKey, { instruction, hash, primaryKey, partition })
    if (type === 'inner' && newKey === null) {
      if (newValue !== null) context.dropRecord('its foreign key is null in an inner join')
      if (oldKey !== null) send(oldKey, Instruction.unsubscribeAndRespond)
      return
    }
    const hasMoved =
      oldKey !== null &&
      (newKey === null ||
        !formats.prefix(applicationId, oldKey).equals(formats.prefix(applicationId, newKey)))
    if (hasMoved) send(oldKey, Instruction.unsubscribe)
    // Without a match, an inner join needs a response only to delete the previous result.
    if (hasMoved || type === 'left') send(newKey, Instruction.subscribeAndRespond)
    else send(newKey, Instruction.subscribeAndRespondIfFound)
  }
}

function keepSubscriptions(formats: SubscriptionFormats, name: string): Operator<JoinSubscription> {
  return (context) => {
    const store = context.getStateStore<SubscriptionStore>(name)
    return (record) => {
      const { key, value, timestampMs } = record
      if (key !== null) {
        const isKept = value.instruction >= Instruction.subscribeAndRespond
        const storeKey = formats.storeKey(context.applicationId, key, value.primaryKey)
        store.put(storeKey, isKept ? { value, timestampMs } : null)
      }
      context.forward(record)
    }
  }
}

function respond(rights: TableLookup): Operator<JoinSubscription> {
  return (context) => {
    const rowOf = rights.open(context)
    return (record) => {
      const { instruction, hash, primaryKey, partition } = record.value
      if (instruction === Instruction.unsubscribe) return
      const row = record.key === null ? null : rowOf(record.key)
      if (row === null && instruction === Instruction.subscribeAndRespondIfFound) return
      const rightValue =
        instruction === Instruction.unsubscribeAndRespond ? null : (row?.value ?? null)
      const timestampMs = Math.max(record.timestampMs, row?.timestampMs ?? 0)
      forwardAs(context, record, primaryKey, { hash, rightValue, partition }, timestampMs)
    }
  }
}

function notifySubscribers(
  formats: SubscriptionFormats,
  name: string,
): Operator<TableUpdate<unknown>> {
  return (context) => {
    const store = context.getStateStore<SubscriptionStore>(name)
    return (record) => {
      const rightValue = record.value.newValue
      for (const entry of store.prefixScan(formats.prefix(context.applicationId, record.key))) {
        const { hash, primaryKey, partition } = entry.value.value
        forwardAs(context, record, primaryKey, { hash, rightValue, partition })
      }
    }
  }
}

function resolveResponses(
  formats: SubscriptionFormats,
  lefts: TableLookup,
  type: JoinType,
  join: Callback,
): Operator<SubscriptionResponse> {
  return (context) => {
    const rowOf = lefts.open(context)
    return (record) => {
      const { key } = record
      const { hash, rightValue } = record.value
      const leftValue = rowOf(key)?.value ?? null
      const currentHash = formats.hash(context.applicationId, leftValue)
      if (hash === null ? currentHash !== null : currentHash?.equals(hash) !== true) {
        context.dropRecord('it is a foreign-key join response for a row that has changed since')
        return
      }
      const hasResult = leftValue !== null && (rightValue !== null || type === 'left')
      forwardAs(context, record, key, hasResult ? join(leftValue, rightValue, key) : null)
    }
  }
}
