// Three Apache Kafka nodes behind a stable bootstrap address, as the definitions of faults see them.
import { join } from 'node:path'
import type { ApacheKafka } from '../../fixture/launch/apache-kafka/apache-kafka.ts'
import { HOST, serverProperties } from '../../fixture/launch/process/properties.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'
import { clientAdmin, clientVoters, listPartitions } from '../../failures/faults/client-admin.ts'
import type { ClusterWith } from '../../failures/faults/cluster.ts'
import { resolveTarget } from '../../failures/faults/resolve-target.ts'
import { fromPromise, resultOf, type Steps } from '../../failures/faults/steps.ts'
import { KafkaNode } from '../../scenarios/catalogue/real/kafka-node.ts'
import { present } from '../../src/base/assert.ts'
import { createClient, type Admin, type Client } from '../../src/client/index.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import { findFreePort } from '../../src/real/free-port.ts'
import { newClusterId, NodeRandom } from '../../src/real/node-random.ts'
import { removeTree } from '../../src/real/remove-files.ts'
import { RelayedConnection, TcpRelay } from '../../src/real/tcp-relay.ts'

const CAPABILITIES = [
  'processes',
  'shutdown',
  'wiping',
  'admin',
  'addresses',
  'scaling',
  'voters',
] as const
const VOTERS = 3
const PROPERTIES = {
  // As in the fixture. Some stalls need a metadata refresh after the broker has been fenced.
  'broker.session.timeout.ms': '1500',
  'broker.heartbeat.interval.ms': '300',
  'min.insync.replicas': '2',
  'offsets.topic.num.partitions': '3',
  'auto.create.topics.enable': 'false',
  'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
}

interface Member {
  readonly id: number
  readonly controllerPort: number | null
  port: number
  node?: KafkaNode
  isReady: boolean
}

export class ApacheCluster {
  bootstrapServers = ''
  readonly #kafka: ApacheKafka
  readonly #clusterId = newClusterId()
  readonly #directory = temporaryDirectory()
  readonly #members = new Map<string, Member>()
  readonly #balancer = new TcpRelay((socket) => {
    const connection = new RelayedConnection(socket, HOST, 'reset')
    const ready = [...this.#members.values()].find(({ isReady }) => isReady)
    if (ready === undefined) connection.abort()
    else connection.connect(ready.port)
    return connection
  })
  #client: Client | undefined
  #admin: Admin | undefined

  constructor(kafka: ApacheKafka) {
    this.#kafka = kafka
  }

  get client(): Client {
    return present(this.#client, 'the client')
  }

  get admin(): Admin {
    return (this.#admin ??= this.client.admin())
  }

  async start(): Promise<void> {
    const names: string[] = []
    while (names.length < VOTERS) names.push(await this.#addMember(await findFreePort(HOST)))
    await Promise.all(names.map((name) => this.#start(name)))

    this.bootstrapServers = `${HOST}:${await this.#balancer.listen({ host: HOST, port: 0 })}`
    this.#client = createClient({ bootstrapServers: this.bootstrapServers, ports: realPorts() })
  }

  async stop(): Promise<void> {
    await this.#client?.close()
    await this.#balancer.close()
    await Promise.all([...this.#members.keys()].map((name) => this.#end(name, 'kill')))
    removeDirectory(this.#directory)
  }

  faults(): ClusterWith<(typeof CAPABILITIES)[number]> {
    const listNodes = (): ClusterWith<never>['nodes'] =>
      [...this.#members].map(([name, { id }]) => {
        return { name, nodeId: id, isBroker: true, isController: id <= VOTERS, rack: rackOf(id) }
      })
    const metadata = { controller: -1, partitionsOf: () => [] }

    return {
      capabilities: CAPABILITIES,
      clientNames: [],
      random: new NodeRandom(),
      get nodes() {
        return listNodes()
      },
      resolve: (target) => resultOf(resolveTarget(target, { ...metadata, nodes: listNodes() })),
      nowMs: () => performance.now(),
      after: (delayMs, _label, fn) => void setTimeout(fn, delayMs),

      admin: clientAdmin(this.admin),
      voters: clientVoters(this.admin),
      processes: {
        kill: (name) => fromPromise(this.#end(name, 'kill')),
        start: (name) => fromPromise(this.#start(name)),
        isHealthy: () => fromPromise(this.#isHealthy().catch(() => false)),
      },
      shutdown: { stop: (name) => fromPromise(this.#end(name, 'shutdown')) },
      wiping: { wipe: (name) => removeTree(join(this.#directory, name)) },
      addresses: {
        of: (name) => `${HOST}:${this.#member(name).port}`,
        startAt: (name, address) => fromPromise(this.#move(name, address)),
      },
      scaling: {
        add: () => this.#addBroker(),
        remove: (name) => fromPromise(this.#removeBroker(name)),
      },
    }
  }

  async #addMember(controllerPort: number | null): Promise<string> {
    const id = this.#members.size + 1
    const port = await findFreePort(HOST)
    this.#members.set(String(id), { id, port, controllerPort, isReady: false })
    return String(id)
  }

  *#addBroker(): Steps<string> {
    const name = yield* fromPromise(this.#addMember(null))
    yield* fromPromise(this.#start(name))
    return name
  }

  async #removeBroker(name: string): Promise<void> {
    await this.#end(name, 'shutdown')
    this.#members.delete(name)
    await this.admin.cluster.unregister(Number(name))
  }

  async #move(name: string, address: string | undefined): Promise<void> {
    this.#member(name).port = Number(address?.split(':')[1] ?? (await findFreePort(HOST)))
    await this.#start(name)
  }

  async #start(name: string): Promise<void> {
    const member = this.#member(name)
    if (member.node?.isUp === true) return

    const { id, port, controllerPort } = member
    const directories = [join(this.#directory, name)]
    const voters = [...this.#members.values()].flatMap((each) =>
      each.controllerPort === null ? [] : { id: each.id, port: each.controllerPort },
    )
    const addresses = {
      host: HOST,
      client: { port, proxyPort: port },
      controller:
        controllerPort === null ? null : { port: controllerPort, proxyPort: controllerPort },
    }

    member.node = new KafkaNode(this.#kafka, {
      layout: { id, name, isVoter: controllerPort !== null, directories, addresses },
      clusterId: this.#clusterId,
      properties: serverProperties(
        { id, port, controllerPort, logDirs: directories },
        { brokers: VOTERS, voters, properties: { ...PROPERTIES, 'broker.rack': rackOf(id) } },
      ),
      onEvent: () => undefined,
      onDied: (output) => console.error(`Node ${id} exited:\n${output}`),
      onDiskFailure: () => undefined,
    })
    await member.node.start()
    member.isReady = true
  }

  async #end(name: string, how: 'kill' | 'shutdown'): Promise<boolean> {
    const member = this.#member(name)
    if (member.node?.isUp !== true) return false

    member.isReady = false
    await member.node[how]()
    return true
  }

  async #isHealthy(): Promise<boolean> {
    if ([...this.#members.values()].some(({ isReady }) => !isReady)) return false

    const partitions = await listPartitions(this.admin)
    return partitions.every(
      ({ leader, isr, replicas }) => leader >= 0 && isr.length === replicas.length,
    )
  }

  #member(name: string): Member {
    return present(this.#members.get(name), `node ${name}`)
  }
}

export function rackOf(id: number): string {
  return `rack-${((id - 1) % VOTERS) + 1}`
}
