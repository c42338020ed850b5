// The faults of the cluster that scenario files have.
import * as v from 'valibot'
import { describeSelector, parseTarget } from '../../../platform/faults/target.ts'
import {
  boolean,
  expected,
  integer,
  nonEmptyString,
  number,
  object,
  oneOf,
  positiveMs,
} from '../../../src/base/value-schema.ts'
import { isInline, requestsOf } from '../scenario-fields.ts'
import type { MachineFault, NetworkFault, ProcessFault } from '../scenario.ts'
import type { FaultDefinition } from './definitions/definition.ts'
import { NO_EVICTION } from './definitions/processes.ts'
import { MACHINE_EFFECTS } from './machine-faults.ts'
import { NO_SIGSTOP } from './platform-limits.ts'

type BrokerFault = ProcessFault | NetworkFault | MachineFault

const { optional } = v
const PEERS = { all: 'the network', clients: 'the clients', brokers: 'the other brokers' }
const MACHINE_PARAMS: Readonly<Record<string, v.GenericSchema>> = {
  'disk-delay': optional(object({ stallMs: optional(positiveMs) })),
  'log-dir-failure': optional(object({ index: optional(integer(1)) })),
  corrupt: object({ topic: nonEmptyString, partition: optional(integer(0)) }),
  'clock-skew': object({ ms: number }),
}
const targetSchema = optional(
  v.custom(
    isTarget,
    expected("'app', 'worker', a broker ID or a selector such as leaderOf('orders', 0)"),
  ),
)

export const CLUSTER_FAULTS: readonly FaultDefinition[] = [
  onBroker('kill', (broker) => `Kill ${broker} with unreplicated records`, {
    when: { unreplicated: true },
    witness: 'unreplicated',
  }),
  onBroker('kill', (broker) => `Kill ${broker}`, {
    kinds: ['leader-loss', 'coordinator-loss'],
    params: { unreplicated: optional(boolean) },
  }),
  onBroker('stop', (broker) => `Stop ${broker}`),
  onBroker('pause', (broker) => `Pause ${broker}`, {
    params: NO_EVICTION,
    findWindowsObstacle: (_, scenario) => (isInline(scenario) ? null : NO_SIGSTOP),
  }),
  onBroker(
    'cut',
    (broker, fault) => `Cut ${broker} off from ${PEERS[(fault as NetworkFault).peers ?? 'all']}`,
    {
      kinds: ['network-partition'],
      params: { peers: optional(oneOf(['all', 'clients', 'brokers'])) },
    },
  ),
  ...Object.entries(MACHINE_EFFECTS).map(([name, effect]) =>
    onBroker(name, (broker) => `Give ${broker} ${effect}`, {
      params: MACHINE_PARAMS[name] === undefined ? {} : { params: MACHINE_PARAMS[name] },
    }),
  ),
]

function onBroker(
  name: string,
  describe: (broker: string, fault: BrokerFault) => string,
  own: Partial<FaultDefinition> = {},
): FaultDefinition<BrokerFault> {
  return {
    name,
    effect: `${describe('a broker', { fault: 'cut' })}.`,
    needs: [],
    lasts: true,
    ...own,
    params: { target: targetSchema, ...own.params },
    findProblem: findTargetProblem,
    describe: (fault) => describe(describeTarget(fault.target), fault),
    inject: (fault, firing, { brokers }) => brokers.inject(fault, firing),
  }
}

function findTargetProblem(fault: BrokerFault): string | null {
  const { fault: name, target } = fault
  if (target === undefined && requestsOf(fault).length === 0) {
    return `"${name}" requires a "target", unless a request triggers it`
  }
  if (target === 'app' && name === 'cut')
    return "cut a broker off from peers: 'clients' instead of the app"
  return target === 'app' || target === 'worker' ? `"${name}" applies only to brokers` : null
}

function describeTarget(target: string | number | undefined): string {
  if (typeof target === 'number') return `broker ${target}`
  return target === undefined ? 'the receiving broker' : (describeSelector(target) ?? target)
}

function isTarget(value: unknown): boolean {
  if (typeof value !== 'string') return Number.isInteger(value)
  return (
    value === 'app' ||
    value === 'worker' ||
    !['name', 'all', undefined].includes(parseTarget(value)?.kind)
  )
}
