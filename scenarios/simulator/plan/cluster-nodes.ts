import type { Address } from '../../../src/ports/network.ts'
import type { NodesPlan } from './plan.ts'

export interface PlannedNode {
  readonly name: string
  readonly nodeId: number
  readonly isBroker: boolean
  readonly isController: boolean
}

/** The machine of the harness's own clients. */
export const ADMIN_MACHINE = 'harness'
export const CLIENT_PORT = 9092
export const CONTROLLER_PORT = 9093
const FIRST_CONTROLLER_ID = 101

/** Returns the nodes in ID order: b1.. and c1.., or n1.. in combined mode. */
export function nodesOf(cluster: NodesPlan): readonly PlannedNode[] {
  const { layout, brokers, controllers } = cluster
  if (layout === 'combined') {
    return numbered(brokers, (index) => ({
      name: `n${index + 1}`,
      nodeId: index + 1,
      isBroker: true,
      isController: index < controllers,
    }))
  }
  return [
    ...numbered(brokers, (index) => ({
      name: `b${index + 1}`,
      nodeId: index + 1,
      isBroker: true,
      isController: false,
    })),
    ...numbered(controllers, (index) => ({
      name: `c${index + 1}`,
      nodeId: FIRST_CONTROLLER_ID + index,
      isBroker: false,
      isController: true,
    })),
  ]
}

export function controllerEndpoint(host: string): Address & { readonly name: string } {
  return { name: 'CONTROLLER', host, port: CONTROLLER_PORT }
}

/** Returns the `controller.quorum.bootstrap.servers` setting, with every controller. */
export function bootstrapControllers(cluster: NodesPlan): Readonly<Record<string, string>> {
  const controllers = nodesOf(cluster).filter(({ isController }) => isController)
  const addresses = controllers.map(({ name }) => `${name}:${CONTROLLER_PORT}`)
  return { 'controller.quorum.bootstrap.servers': addresses.join(',') }
}

function numbered<T>(count: number, make: (index: number) => T): readonly T[] {
  return Array.from({ length: count }, (_, index) => make(index))
}

/** Returns the `broker.rack` setting if the plan has racks. */
export function rackOf(nodeId: number, { racks }: NodesPlan): Readonly<Record<string, string>> {
  return racks === undefined ? {} : { 'broker.rack': `r${((nodeId - 1) % racks) + 1}` }
}
