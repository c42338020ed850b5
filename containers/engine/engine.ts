// The containers of one command: those that a test creates, and those of a Compose project.
import { KafketteError } from '../../src/base/errors.ts'
import { removeDirectory } from '../../src/real/data-directory.ts'
import { isKnownImage } from '../images/identify.ts'
import { withVolumesIn } from '../model/volume-directories.ts'
import type { RunningProject } from '../servers/running-project.ts'
import { ContainerEvents } from './container-events.ts'
import type { ContainerLog } from './container-log.ts'
import { PROJECT_LABEL, SERVICE_LABEL } from '../model/docker-conventions.ts'
import { Container, type ContainerOptions, type Starter } from './container.ts'
import { explainRejection, roleOf } from './container-role.ts'
import { EngineContext } from './engine-context.ts'
import { skipUi } from './kafka-ui.ts'
import { MainProcess } from './main-process.ts'
import { directoryOf } from './server-launch.ts'
import { logStartup } from './startup-log.ts'

const ALREADY_RUNNING =
  '. "kafkette compose" has started this service; if the command starts Compose itself, use "kafkette containers -- COMMAND"'

export class Engine extends EngineContext {
  /** The number of containers that tests have created. */
  createdCount = 0
  readonly events = new ContainerEvents()
  #isStopped = false

  get containers(): Container[] {
    return [...this.network.containers]
  }

  /** Accepts a name, an ID or a unique start of one. Throws `KafketteError` NOT_FOUND. */
  find(reference: string): Container {
    const { containers } = this
    const [byId, other] = containers.filter(
      ({ id }) => reference !== '' && id.startsWith(reference),
    )
    const found =
      containers.find(({ spec }) => spec.name === reference.replace(/^\//, '')) ??
      (other === undefined ? byId : undefined)
    if (found === undefined) throw new KafketteError('NOT_FOUND', `No such container: ${reference}`)
    return found
  }

  /** Makes the `kafkette` command fail, and returns the error for the Docker client. */
  rejectImage(given: string): KafketteError {
    const image = given.replace(/^docker\.io\/(library\/)?/, '')
    const reason = explainRejection(image)

    this.reject(image, reason)
    return new KafketteError('NOT_FOUND', `Cannot run ${image}: ${reason}`)
  }

  /** Throws `KafketteError`. */
  create(options: ContainerOptions): Container {
    const { spec } = options
    if (this.#isStopped) throw new KafketteError('STOPPED', 'The command has ended')
    const role = roleOf(spec)
    if (role === 'unsupported') throw this.rejectImage(spec.image ?? '')

    const namesake = this.containers.find((each) => each.spec.name === spec.name)
    if (namesake !== undefined) {
      const hint = namesake.options.serviceName === undefined ? '' : ALREADY_RUNNING
      throw new KafketteError(
        'CONTAINER_STATE',
        `Conflict. The container name "/${spec.name}" is already in use${hint}`,
      )
    }

    for (const name of spec.files.volumes) this.volumes.create(name)
    this.createdCount += 1
    const mounted = { ...options, spec: withVolumesIn(this.volumes.directory, spec) }
    return this.#add(mounted, (container, signal) =>
      role === 'ui' ? skipUi(container, this) : new MainProcess(container, this, signal).start(),
    )
  }

  /** Adds the Kafka services of a project that has started, under the names that Docker Compose gives them. */
  async adopt(project: RunningProject, logOf: (service: string) => ContainerLog): Promise<void> {
    const { name: projectName, services } = project.plan.project
    const starter: Starter = async (container) => {
      container.attach(project)
      const stopped = container.servers.filter((server) => !project.isRunning(server))
      for (const server of stopped) await project.restart(server)

      container.lifecycle.enter('running')
      logStartup(container, this.network)
      return () => Promise.resolve()
    }

    for (const spec of services) {
      const hasServer = project.plan.servers.some(({ service }) => service === spec)
      if (spec.exclusion !== null || !(hasServer || isKnownImage(spec.image))) continue

      const container = this.#add(
        {
          spec: { ...spec, name: spec.containerName ?? `${projectName}-${spec.name}-1` },
          serviceName: spec.name,
          log: logOf(spec.name),
          networks: [`${projectName}_default`],
          labels: {
            [PROJECT_LABEL]: projectName,
            [SERVICE_LABEL]: spec.name,
          },
        },
        starter,
      )
      await container.start()
    }
  }

  /** Kills the container, and deletes its data. */
  async remove(container: Container): Promise<void> {
    await container.stop(0)
    if (this.network.containers.delete(container)) this.events.record(container, 'destroy')
    removeDirectory(directoryOf(container, this))
  }

  /** Removes the containers that tests have left. Safe to call twice. */
  async stop(): Promise<void> {
    this.#isStopped = true
    const own = this.containers.filter(({ options }) => options.serviceName === undefined)
    await Promise.all(own.map((container) => this.remove(container)))
  }

  #add(options: ContainerOptions, starter: Starter): Container {
    const owner = options.networkOwner === undefined ? null : this.find(options.networkOwner)
    const container =
      owner === null
        ? new Container(options, this.network.freeAddress(), starter)
        : new Container(inNetworkOf(owner, options), owner.address, starter)
    this.network.containers.add(container)
    this.events.record(container, 'create')
    container.onChange = (action) => this.events.record(container, action)
    if (options.removesOnExit === true) void this.#removeOnExit(container)
    return container
  }

  async #removeOnExit(container: Container): Promise<void> {
    await container.lifecycle.until(() => container.status === 'exited')
    await this.remove(container)
  }
}

function inNetworkOf({ spec, networks }: Container, options: ContainerOptions): ContainerOptions {
  const { hostname, names, usesHostNetwork } = spec
  const shared = { ...options.spec, hostname, names, usesHostNetwork }
  return { ...options, spec: shared, networks: [...networks] }
}
