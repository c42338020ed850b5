// process() and processValues(), which run the user's own processors.
import { ConfigError } from '../../../../src/base/errors.ts'
import { TopologyError } from '../../api/errors.ts'
import type { Processor, ProcessorContext } from '../../api/processor.ts'
import { describeValue } from '../../serdes/value-checks.ts'
import { checkCallback, checkOptions } from '../api/arguments.ts'
import type { ProcessOptions } from '../api/options.ts'
import type { AnyRecord } from '../graph/dsl-graph.ts'
import type { StreamPlan } from '../graph/plans.ts'

export function addUserProcessor(
  stream: StreamPlan,
  kind: 'process' | 'processValues',
  supplier: unknown,
  options: ProcessOptions<unknown, unknown>,
): StreamPlan {
  const keepsKey = kind === 'processValues'
  const create = checkCallback(`processor supplier of ${kind}()`, supplier) as () => Processor
  const known = ['name', 'stores', 'valueSerde']
  checkOptions(`${kind}()`, options, keepsKey ? known : [...known, 'keySerde'])
  const { stores = [], keySerde, valueSerde } = options
  if (!Array.isArray(stores)) {
    throw new ConfigError(
      `Option "stores" must be an array of stores or store names, not ${describeValue(stores)}`,
    )
  }
  const { graph } = stream
  const name =
    options.name ?? graph.nodeName(keepsKey ? 'KSTREAM-PROCESSVALUES' : 'KSTREAM-PROCESSOR')
  const wrapped = keepsKey ? () => withFixedKey(name, create()) : create
  const node = graph.addProcessor(name, [stream.node], wrapped, stores)
  return { ...stream, node, valueSerde, ...(keepsKey ? {} : { keySerde, needsRepartition: true }) }
}

/** A changed key would not be repartitioned, and so would give wrong aggregates and joins. */
function withFixedKey(name: string, processor: Processor): Processor {
  // The task reports a supplier that returns something else.
  if (typeof processor?.process !== 'function') return processor
  let input: AnyRecord | null = null
  let guarded: ProcessorContext
  return {
    init(context) {
      guarded = withForward(context, (record, childName) => {
        if (input !== null && !Object.is(record.key, input.key)) {
          throw new TopologyError(
            `"${name}" forwarded another key than that of its input; use process() instead of processValues()`,
          )
        }
        context.forward(record, childName)
      })
      return processor.init?.(guarded)
    },
    process(record) {
      input = record
      try {
        return processor.process(record, guarded)
      } finally {
        input = null
      }
    },
    close: () => processor.close?.(),
  }
}

function withForward(
  context: ProcessorContext,
  forward: ProcessorContext['forward'],
): ProcessorContext {
  return {
    forward,
    applicationId: context.applicationId,
    taskId: context.taskId,
    getStateStore: (store) => context.getStateStore(store),
    schedule: (intervalMs, type, punctuator) => context.schedule(intervalMs, type, punctuator),
    commit: () => context.commit(),
    recordMetadata: () => context.recordMetadata(),
    currentStreamTimeMs: () => context.currentStreamTimeMs(),
    currentSystemTimeMs: () => context.currentSystemTimeMs(),
  }
}
