import type { ClusterComponents } from '../../fixture/cluster/cluster-components.ts'
import { nameOfEnd, type Cut, type CutEnd } from '../../fixture/faults/cut.ts'
import type { DiskFault } from '../../fixture/faults/disk-fault.ts'
import type { Fault } from '../../fixture/faults/fault.ts'
import type { PersistentFault } from '../../fixture/faults/persistent-fault.ts'
import type { RegistryFault } from '../../fixture/registry/registry-fault.ts'
import type { FaultState, ProcessState, WorkerState } from '../model/frame.ts'

type Faulted = Pick<
  ClusterComponents,
  'fleet' | 'connect' | 'registry' | 'cuts' | 'disks' | 'faults'
>

interface Process {
  readonly isRunning: boolean
  readonly isPaused: boolean
  readonly wasKilled?: boolean
}

export function processStateOf({ isRunning, isPaused, wasKilled }: Process): ProcessState {
  if (!isRunning) return wasKilled === true ? 'killed' : 'stopped'
  return isPaused ? 'paused' : 'running'
}

export function listWorkers({ connect }: Faulted): readonly WorkerState[] {
  return (connect?.workers ?? []).map((worker) => ({
    id: worker.number,
    process: processStateOf(worker),
    address: worker.isRunning ? new URL(worker.url).host : null,
    tasks: worker.tasks(),
  }))
}

/** Everything that is wrong with the cluster on purpose, whoever caused it. */
export function listFaults(cluster: Faulted): readonly FaultState[] {
  const { fleet, registry, cuts, disks, faults } = cluster
  return [
    ...listProcesses(cluster).flatMap(processFault),
    ...(registry?.components.faults.all ?? []).map((fault) =>
      removable(fault, '/registry/faults', describeRegistryFault(fault)),
    ),
    ...cuts.all.map((cut) => removable(cut, '/cuts', describeCut(cut))),
    ...disks.all.map((fault) => removable(fault, '/disk-faults', describeDiskFault(fault))),
    ...faults.all.map((fault) => removable(fault, '/faults', describeRequestFault(fault))),
    ...fleet.brokers
      .filter(({ wallShiftMs }) => wallShiftMs !== 0)
      .map(({ id, wallShiftMs }) => ({
        id: `skew ${id}`,
        text: `The clock of broker ${id} is off by ${wallShiftMs} ms`,
        hits: null,
        undo: { method: 'DELETE', path: '/clock/skew' } as const,
      })),
  ]
}

/** The feed's text for a fault of `listFaults` that has ended. */
export function describeFaultEnd(cluster: Faulted, id: string, text: string): string {
  const process = listProcesses(cluster).find(({ path }) => path === id)
  return process === undefined ? `Removed: ${text}` : `${process.name} is running again`
}

interface NamedProcess {
  readonly process: Process
  readonly name: string
  /** Its path in the control API, which is also the ID of its fault. */
  readonly path: string
}

function listProcesses({ fleet, connect, registry }: Faulted): readonly NamedProcess[] {
  return [
    ...fleet.visibleNodes.map((process) => ({
      process,
      name: `${fleet.brokers.includes(process) ? 'Broker' : 'Controller'} ${process.id}`,
      path: `/brokers/${process.id}`,
    })),
    ...(connect?.workers ?? []).map((process) => ({
      process,
      name: `Worker ${process.number}`,
      path: `/connect/workers/${process.number}`,
    })),
    ...(registry?.instances ?? []).map(({ number, isRunning }) => ({
      process: { isRunning, isPaused: false },
      name: `Registry ${number}`,
      path: `/registry/instances/${number}`,
    })),
  ]
}

function processFault({ process, name, path }: NamedProcess): readonly FaultState[] {
  const state = processStateOf(process)
  if (state === 'running') return []
  const undo = {
    method: 'POST',
    path: `${path}/${state === 'paused' ? 'resume' : 'start'}`,
  } as const
  return [
    { id: path, text: `${name} ${state === 'killed' ? 'was' : 'is'} ${state}`, hits: null, undo },
  ]
}

function removable(
  { id, hits, label }: PersistentFault,
  collection: string,
  text: string,
): FaultState {
  const path = `${collection}/${id}`
  return { id: path, text: label ?? text, hits, undo: { method: 'DELETE', path } }
}

function describeCut({ pairs, idleMs }: Cut): string {
  const brokers = idleMs === undefined ? 'the other brokers' : 'the brokers'
  const list = (ends: readonly CutEnd[]): string =>
    [...new Set(ends)].map((end) => (end === 'brokers' ? brokers : nameOfEnd(end))).join(', ')
  // A two-way cut lists its pairs, and then the same pairs reversed.
  const half = pairs.slice(0, pairs.length / 2)
  const isTwoWay =
    pairs.length % 2 === 0 &&
    half.every(({ from, to }, index) => {
      const reverse = pairs[half.length + index]
      return reverse?.from === to && reverse.to === from
    })
  const shown = isTwoWay ? half : pairs
  const [from, to] = [list(shown.map((pair) => pair.from)), list(shown.map((pair) => pair.to))]
  if (idleMs !== undefined) {
    return `Connections between ${from} and ${to} are dropped after ${idleMs} ms without traffic`
  }
  return `Network partition ${isTwoWay ? `between ${from} and` : `from ${from} to`} ${to}`
}

function describeDiskFault({ options }: DiskFault): string {
  const { broker, directory, topic, partition, fails, delayMs, corrupt } = options
  const owner = broker === undefined ? 'every broker' : `broker ${broker}`
  const disk = `${directory === undefined ? 'The disk' : `Log directory ${directory}`} of ${owner}`
  const log = partition === undefined ? `topic "${topic}"` : `${topic}-${partition}`
  const scope = topic === undefined ? '' : ` for ${log}`
  if (delayMs !== undefined) return `${disk} is ${delayMs} ms slower${scope}`
  if (fails !== undefined) return `${disk} fails every ${fails}${scope}`
  if (options.full === true) return `${disk} is full${scope}`
  if (options.torn === true) return `${disk} tears the last batch of ${log} at the next start`
  const batch = corrupt === true ? 'the last batch' : `the batch at offset ${String(corrupt)}`
  return `${disk} corrupts ${batch} of ${log}`
}

function describeRequestFault({ options }: Fault): string {
  const { api, from, broker, clientId, topic, partition, group, transactionalId } = options
  const usual = from === 'brokers' && 'from another broker'
  const parts = [
    clientId === undefined ? usual : `from ${describeClient(clientId)}`,
    broker !== undefined && `to broker ${broker}`,
    group !== undefined && `of group "${group}"`,
    transactionalId !== undefined && `with transactional ID "${transactionalId}"`,
    partition !== undefined && `for partition ${partition}`,
    topic !== undefined && `${partition === undefined ? 'for' : 'of'} topic "${topic}"`,
  ]
  return describeEffects(`${api} request`, parts, options)
}

function describeClient(id: string | RegExp): string {
  return typeof id === 'string' ? `client ${id}` : `a client whose ID matches ${String(id)}`
}

function describeRegistryFault({ options }: RegistryFault): string {
  const { method = '', path = '', error } = options
  const filter = `${method} ${String(path)}`.trim()
  return describeEffects('request', ['to the schema registry', filter !== '' && `(${filter})`], {
    ...options,
    error: error === undefined ? undefined : `error ${error}`,
  })
}

interface Effects {
  readonly error?: string
  readonly disconnect?: boolean
  readonly silence?: boolean
  readonly delayMs?: number
  readonly times?: number
  readonly applied?: boolean
}

function describeEffects(
  noun: string,
  filters: readonly (string | false)[],
  options: Effects,
): string {
  const { error, disconnect, silence, delayMs, times = 1 } = options
  const effects = [
    delayMs !== undefined && `a delay of ${delayMs} ms`,
    error,
    disconnect === true && 'a disconnect',
    silence === true && 'no response',
  ].filter((effect) => typeof effect === 'string')
  const isPlural = times > 1 && times < Infinity
  const count = isPlural
    ? `The next ${times} ${noun}s`
    : `${times === 1 ? 'The next' : 'Every'} ${noun}`
  const subject = [count, ...filters].filter((part) => part !== false).join(' ')
  const [is, gets] = isPlural ? ['are', 'get'] : ['is', 'gets']
  if (effects.length === 0) return `${subject} ${is} intercepted`
  const processed = options.applied === true ? `${is} processed, but ` : ''
  return `${subject} ${processed}${gets} ${effects.join(' and ')}`
}
