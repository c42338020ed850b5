// Opens the published ports of a container on loopback, and leads each connection to its server.
import { findFreePort } from '../../src/real/free-port.ts'
import { LOOPBACK, PortForwarder } from '../network/port-forwarder.ts'
import { findRoute } from '../network/routes.ts'
import type { Container } from './container.ts'
import type { EngineContext } from './engine-context.ts'

/**
 * Rejects if a port is in use. A port keeps its number after a restart, because a broker has
 * advertised it.
 */
export async function publishPorts(
  container: Container,
  context: EngineContext,
  loopbackPortOf: (port: number) => Promise<number>,
): Promise<PortForwarder> {
  const forwarder = new PortForwarder(() => context.logWait.noteClient())
  const ports = []
  try {
    for (const port of container.spec.ports) {
      const published = port.published ?? (await findFreePort())
      const to = (): Promise<number> => loopbackPortOf(port.target)
      await forwarder.listen({ service: container.spec.name, host: LOOPBACK, port: published, to })
      ports.push({ ...port, published })
    }
  } catch (error) {
    forwarder.close()
    throw error
  }

  container.spec = { ...container.spec, ports }
  forwarder.open()
  return forwarder
}

/** Socat reaches only the servers of other containers, and never this machine or its network. */
export async function destinationOf(
  own: Container,
  context: EngineContext,
  ownPort: number,
): Promise<number> {
  const { host, port } = own.forwards.get(ownPort) ?? { host: LOOPBACK, port: ownPort }
  const target = context.network.find(own, host)
  if (target === undefined) {
    const text = `socat can forward only to a container on its networks, and not to ${host}`
    context.tell(own, `warning: ${text}`)
    throw new Error(text)
  }

  const candidates = context.network.atAddressOf(target)
  return Promise.any(candidates.map((each) => serverPortOf(each, context, port)))
}

/** Holds the connection until the container has a ready server. Rejects if it has none at that port. */
async function serverPortOf(
  container: Container,
  context: EngineContext,
  port: number,
): Promise<number> {
  const { lifecycle } = container
  await lifecycle.until(
    () => !container.isRunning || (container.project !== null && lifecycle.state !== 'starting'),
  )

  const { project, spec, address, lazyServers } = container
  if (project === null) throw new Error(`${spec.name} is not running`)

  const { network } = project.plan
  const route = findRoute(network.routesOf({ service: spec }), { host: address, port })
  if (route !== null) {
    const server = network.serverAt(route)
    if (server !== undefined && lazyServers.includes(server)) await project.restart(server)
    return route.port
  }

  const { findTarget } = await import('../init/targets.ts')
  if (!findTarget(project.plan, spec, { host: address, port }).kind.startsWith('redpanda'))
    throw new Error(`No server listens on port ${port}`)

  const { serveRedpandaHttp } = await import('./redpanda-http.ts')
  return serveRedpandaHttp(container, context, port)
}
