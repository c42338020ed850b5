// The operators that turn a stream into a stream or a topic, without state of their own.
import { stdout } from 'node:process'
import { inspect } from 'node:util'
import { ConfigError } from '../../../../src/base/errors.ts'
import { checkIntegerOption } from '../../../../src/base/option-checks.ts'
import { TopologyError } from '../../api/errors.ts'
import type { StreamPartitioner, TopicNameExtractor } from '../../api/processor.ts'
import { describeValue } from '../../serdes/value-checks.ts'
import { checkName, type AsyncCallSpec } from '../../topology/topology-graph.ts'
import {
  checkCallback,
  checkElement,
  checkFunction,
  checkIterable,
  checkOptions,
  checkPair,
  type Callback,
} from '../api/arguments.ts'
import type { AsyncOptions, Named, Printed } from '../api/options.ts'
import { forwardAs, passThrough, supplierOf, type Operator } from '../graph/dsl-graph.ts'
import { inheritSerdes, type OperatorOptions, type StreamPlan } from '../graph/plans.ts'
import { repartition } from '../graph/repartition.ts'

const NEW_KEY = { keySerde: undefined, needsRepartition: true }
const NEW_VALUE = { valueSerde: undefined }
const SINK_OPTIONS = ['name', 'keySerde', 'valueSerde', 'partitioner']
const DEFAULT_CONCURRENCY = 10
const MAX_CONCURRENCY = 10_000
/** The longest delay of a Node timer. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1

interface StatelessOperator {
  readonly prefix: string
  readonly argument: string
  /** The properties of the stream that the operator changes. */
  readonly effect?: Partial<StreamPlan>
  readonly create: (callback: Callback, role: string) => Operator
}

const STATELESS = {
  filter: {
    prefix: 'KSTREAM-FILTER',
    argument: 'predicate',
    create: (predicate) => (context) => (record) => {
      if (predicate(record.key, record.value)) context.forward(record)
    },
  },
  filterNot: {
    prefix: 'KSTREAM-FILTER',
    argument: 'predicate',
    create: (predicate) => (context) => (record) => {
      if (!predicate(record.key, record.value)) context.forward(record)
    },
  },
  selectKey: {
    prefix: 'KSTREAM-KEY-SELECT',
    argument: 'key selector',
    effect: NEW_KEY,
    create: (selector) => (context) => (record) =>
      forwardAs(context, record, selector(record.key, record.value), record.value),
  },
  map: {
    prefix: 'KSTREAM-MAP',
    argument: 'mapper',
    effect: { ...NEW_KEY, ...NEW_VALUE },
    create: (mapper, role) => (context) => (record) => {
      const pair = checkPair(role, mapper(record.key, record.value))
      forwardAs(context, record, pair[0] ?? null, pair[1] ?? null)
    },
  },
  flatMap: {
    prefix: 'KSTREAM-FLATMAP',
    argument: 'mapper',
    effect: { ...NEW_KEY, ...NEW_VALUE },
    create: (mapper, role) => (context) => (record) => {
      for (const element of checkIterable(role, mapper(record.key, record.value))) {
        const pair = checkPair(role, element)
        forwardAs(context, record, pair[0] ?? null, pair[1] ?? null)
      }
    },
  },
  mapValues: {
    prefix: 'KSTREAM-MAPVALUES',
    argument: 'mapper',
    effect: NEW_VALUE,
    create: (mapper) => (context) => (record) =>
      forwardAs(context, record, record.key, mapper(record.value, record.key)),
  },
  flatMapValues: {
    prefix: 'KSTREAM-FLATMAPVALUES',
    argument: 'mapper',
    effect: NEW_VALUE,
    create: (mapper, role) => (context) => (record) => {
      for (const value of checkIterable(role, mapper(record.value, record.key))) {
        forwardAs(context, record, record.key, checkElement(role, value))
      }
    },
  },
  peek: {
    prefix: 'KSTREAM-PEEK',
    argument: 'action',
    create: (action) => (context) => (record) => {
      action(record.key, record.value)
      context.forward(record)
    },
  },
  foreach: {
    prefix: 'KSTREAM-FOREACH',
    argument: 'action',
    create: (action) => () => (record) => void action(record.key, record.value),
  },
} satisfies Record<string, StatelessOperator>

/** `caller` is the public method to name in errors, if it is not `kind` itself. */
export function addStateless(
  stream: StreamPlan,
  kind: keyof typeof STATELESS,
  callback: unknown,
  options: Named = {},
  caller: string = kind,
): StreamPlan {
  const { prefix, argument, effect, create }: StatelessOperator = STATELESS[kind]
  const role = `${argument} of ${caller}()`
  const asyncKind = kind === 'filterNot' ? 'filter' : kind === 'selectKey' ? 'map' : kind
  const operator = create(checkCallback(role, callback, `${asyncKind}Async()`), role)
  checkOptions(`${caller}()`, options, ['name'])
  const { graph } = stream
  const node = graph.addOperator(graph.nodeName(prefix, options.name), [stream.node], operator)
  return { ...stream, ...effect, node }
}

/** Adds the synchronous operator `kind`, whose callback returns the result of a finished call. */
export function addAsync(
  stream: StreamPlan,
  kind: keyof typeof STATELESS,
  callback: unknown,
  options: AsyncOptions = {},
): StreamPlan {
  const { prefix, argument, effect, create }: StatelessOperator = STATELESS[kind]
  const role = `${argument} of ${kind}Async()`
  const call = checkFunction(role, callback)
  checkOptions(`${kind}Async()`, options, ['name', 'concurrency', 'timeoutMs', 'orderByKey'])
  const { concurrency = DEFAULT_CONCURRENCY, timeoutMs, orderByKey = true } = options
  checkIntegerOption('concurrency', concurrency, 1, MAX_CONCURRENCY)
  if (timeoutMs !== undefined) checkIntegerOption('timeoutMs', timeoutMs, 1, MAX_TIMEOUT_MS)
  if (typeof orderByKey !== 'boolean') {
    throw new ConfigError(`Option "orderByKey" must be a boolean, not ${describeValue(orderByKey)}`)
  }
  if (Object.prototype.toString.call(call) === '[object AsyncGeneratorFunction]') {
    throw new TopologyError(
      `The ${role} must return a promise, but it is an async generator; collect its results in an array`,
    )
  }
  const asyncCall: AsyncCallSpec = {
    call: effect === NEW_VALUE ? (key, value, context) => call(value, key, context) : call,
    concurrency,
    timeoutMs,
    orderByKey,
  }
  const supplier = supplierOf((context) =>
    create(() => context.callResult() ?? null, role)(context),
  )
  const name = stream.graph.nodeName(`${prefix}-ASYNC`, options.name)
  const parents = [stream.node.name]
  const node = stream.graph.add({
    name,
    parents: [stream.node],
    write: ({ graph }) =>
      graph.addNode({ kind: 'processor', name, parents, supplier, stores: new Set(), asyncCall }),
  })
  return { ...stream, ...effect, node }
}

export function addPrint({ graph, node }: StreamPlan, options: Printed): void {
  checkOptions('print()', options, ['name', 'label'])
  const { label = node.name } = options
  if (typeof label !== 'string') {
    throw new ConfigError(`Option "label" must be a string, not ${describeValue(label)}`)
  }
  const format = (value: unknown): string =>
    typeof value === 'string' ? value : inspect(value, { breakLength: Infinity, compact: true })
  graph.addOperator(graph.nodeName('KSTREAM-PRINTER', options.name), [node], () => (record) => {
    stdout.write(`[${label}]: ${format(record.key)}, ${format(record.value)}\n`)
  })
}

export function addMerge(one: StreamPlan, other: StreamPlan, options: Named): StreamPlan {
  checkOptions('merge()', options, ['name'])
  const { graph } = one
  const name = graph.nodeName('KSTREAM-MERGE', options.name)
  return {
    graph,
    node: graph.addOperator(name, [one.node, other.node], passThrough),
    keySerde: one.keySerde === other.keySerde ? one.keySerde : undefined,
    valueSerde: one.valueSerde === other.valueSerde ? one.valueSerde : undefined,
    sources: [...new Set([...one.sources, ...other.sources])],
    needsRepartition: one.needsRepartition || other.needsRepartition,
  }
}

export interface WriteOptions extends OperatorOptions {
  readonly partitioner?: unknown
  readonly numberOfPartitions?: number
}

export function addSink(stream: StreamPlan, topic: unknown, options: WriteOptions): void {
  checkOptions('to()', options, SINK_OPTIONS)
  if (typeof topic !== 'function') checkName('topic', topic as string)
  const target =
    typeof topic === 'string'
      ? topic
      : (checkCallback('topic extractor of to()', topic) as TopicNameExtractor)
  const produced = {
    ...inheritSerdes(options, stream),
    partitioner: checkPartitioner('partitioner of to()', options.partitioner),
  }
  const name = stream.graph.nodeName('KSTREAM-SINK', options.name)
  stream.graph.add({
    name,
    parents: [stream.node],
    write: (topology) => void topology.addSink(name, target, stream.node.name, produced),
  })
}

export function addRepartition(stream: StreamPlan, options: WriteOptions): StreamPlan {
  checkOptions('repartition()', options, [...SINK_OPTIONS, 'numberOfPartitions'])
  checkIntegerOption('numberOfPartitions', options.numberOfPartitions ?? 1, 1, 2 ** 31 - 1)
  const partitioner = checkPartitioner('partitioner of repartition()', options.partitioner)
  const name = options.name ?? stream.graph.nodeName('KSTREAM-REPARTITION')
  return repartition(stream, name, { ...options, partitioner })
}

export function checkPartitioner(role: string, option: unknown): StreamPartitioner | undefined {
  return option === undefined ? undefined : (checkCallback(role, option) as StreamPartitioner)
}

/** The node of `split()`, to which branches are added one at a time. */
export class BranchSplitter {
  readonly branches = new Map<string, StreamPlan>()
  readonly #stream: StreamPlan
  readonly #routes: { readonly child: string; readonly predicate: Callback }[] = []
  #isComplete = false

  constructor(stream: StreamPlan, options: Named) {
    checkOptions('split()', options, ['name'])
    const name = stream.graph.nodeName('KSTREAM-BRANCH', options.name)
    const node = stream.graph.addOperator(name, [stream.node], (context) => (record) => {
      for (const { child, predicate } of this.#routes) {
        if (predicate(record.key, record.value)) return context.forward(record, child)
      }
    })
    this.#stream = { ...stream, node }
  }

  add(name: string, predicate: Callback): void {
    checkName('branch', name)
    if (this.#isComplete) {
      throw new TopologyError(
        `Cannot add branch "${name}" after defaultBranch() or noDefaultBranch()`,
      )
    }
    if (this.branches.has(name)) {
      throw new TopologyError(`The split already has a branch named "${name}"`)
    }
    const { graph, node } = this.#stream
    const child = graph.nodeName(node.name, node.name, name)
    this.branches.set(name, {
      ...this.#stream,
      node: graph.addOperator(child, [node], passThrough),
    })
    this.#routes.push({ child, predicate })
  }

  complete(): void {
    this.#isComplete = true
  }
}
