import { randomBytes } from 'node:crypto'
import type { Readable } from 'node:stream'
import { KafketteError } from '../../src/base/errors.ts'
import {
  BROKER_PORT,
  CLIENT_PORT,
  CONTROLLER_PORT,
  type ContentToCopy,
  type FileToCopy,
  type PortWithOptionalBinding,
  type SaslSslListenerOptions,
} from './container-definition.ts'
import { StartedKafkaContainer, warnOfIgnored } from './started-container.ts'

const SECRETS = '/etc/kafka/secrets'
const NETWORK_HINT =
  "\n  hint: other containers cannot reach this broker; for them, use startCluster({ containerHost: 'host.docker.internal' })"

/** The containers of `withReuse`, by their definition. */
const reusable = new Map<string, Promise<StartedKafkaContainer>>()

/** A method that configures Docker. `start` warns that it has no effect. */
type Ignored<T> = (...args: unknown[]) => T

/**
 * A single broker in a child process, with the methods of `KafkaContainer` in `@testcontainers/kafka`:
 * `await new KafkaContainer('confluentinc/cp-kafka:7.9.1').start()`.
 */
export class KafkaContainer {
  /** The defaults are those of `@testcontainers/kafka`, so that a test behaves the same in both. */
  protected environment: Record<string, string> = {
    KAFKA_BROKER_ID: '1',
    KAFKA_INTER_BROKER_LISTENER_NAME: 'BROKER',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
    KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: '1',
    KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
    KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: '1',
  }
  readonly #image: string
  readonly #ports: PortWithOptionalBinding[] = [CLIENT_PORT]
  readonly #files: (FileToCopy | ContentToCopy)[] = []
  readonly #aliases: string[] = []
  readonly #ignored = new Set<string>()
  #labels: Record<string, string> = {}
  #name?: string
  #hostname?: string
  #isKraft: boolean
  #isReusable = false
  #secure?: SaslSslListenerOptions
  #startupTimeoutMs = 180_000
  #logConsumer?: (stream: Readable) => unknown

  /**
   * The image is not pulled. Its name says how to read the variables, and its tag selects the Kafka
   * release. Without an image, the broker runs as the default release.
   */
  constructor(image = 'confluentinc/cp-kafka') {
    this.#image = image
    this.#isKraft = Number(/:(\d+)\./.exec(image)?.[1]) >= 8
  }

  /** Adds the image's variables, such as `KAFKA_NUM_PARTITIONS`. */
  withEnvironment(environment: Readonly<Record<string, string>>): this {
    this.environment = { ...this.environment, ...environment }
    return this
  }

  /** Runs as this Kafka release, such as `'4.0'`, whatever the image's tag. Only Kafkette has this method. */
  withProtocol(release: string): this {
    return this.withEnvironment({ KAFKA_KAFKETTE_PROTOCOL_VERSION: release })
  }

  /** Publishes container ports on free loopback ports, or on the given ones. */
  withExposedPorts(...ports: PortWithOptionalBinding[]): this {
    this.#ports.push(...ports)
    return this
  }

  /** Without this call, a release before Kafka 4 responds to clients as in ZooKeeper mode. */
  withKraft(): this {
    this.#isKraft = true
    return this
  }

  /** ZooKeeper is never contacted, so containers that share one do not form a cluster. */
  withZooKeeper(_host: string, _port: number): this {
    this.#isKraft = false
    this.#ignored.add('withZooKeeper')
    return this
  }

  /** Adds a SASL_SSL listener with one SCRAM user. */
  withSaslSslListener(options: SaslSslListenerOptions): this {
    this.#secure = options
    return this
  }

  /** `start` returns a running container of this process with the same definition, if there is one. */
  withReuse(): this {
    this.#isReusable = true
    this.#ignored.add('withReuse across processes')
    return this
  }

  withStartupTimeout(startupTimeoutMs: number): this {
    this.#startupTimeoutMs = startupTimeoutMs
    return this
  }

  withLogConsumer(logConsumer: (stream: Readable) => unknown): this {
    this.#logConsumer = logConsumer
    return this
  }

  withName(name: string): this {
    this.#name = name
    return this
  }

  withHostname(hostname: string): this {
    this.#hostname = hostname
    return this
  }

  withNetworkAliases(...aliases: string[]): this {
    this.#aliases.push(...aliases)
    return this
  }

  withLabels(labels: Readonly<Record<string, string>>): this {
    this.#labels = { ...this.#labels, ...labels }
    return this
  }

  /** Provides the files that variables name, such as key stores and JAAS files. */
  withCopyContentToContainer(contents: readonly ContentToCopy[]): this {
    this.#files.push(...contents)
    return this
  }

  withCopyFilesToContainer(files: readonly FileToCopy[]): this {
    this.#files.push(...files)
    return this
  }

  withCopyDirectoriesToContainer(directories: readonly FileToCopy[]): this {
    return this.withCopyFilesToContainer(directories)
  }

  withBindMounts(mounts: readonly FileToCopy[]): this {
    return this.withCopyFilesToContainer(mounts)
  }

  /** Throws `KafketteError` UNSUPPORTED, because the archive may hold security settings. */
  withCopyArchivesToContainer(_archives: unknown): this {
    throw new KafketteError('UNSUPPORTED', 'Archives are not read; use withCopyFilesToContainer')
  }

  readonly withAddedCapabilities: Ignored<this> = this.#ignore('withAddedCapabilities')
  readonly withAutoCleanup: Ignored<this> = this.#ignore('withAutoCleanup')
  readonly withAutoRemove: Ignored<this> = this.#ignore('withAutoRemove')
  readonly withCommand: Ignored<this> = this.#ignore('withCommand')
  readonly withCopyToContainerOptions: Ignored<this> = this.#ignore('withCopyToContainerOptions')
  readonly withDefaultLogDriver: Ignored<this> = this.#ignore('withDefaultLogDriver')
  readonly withDroppedCapabilities: Ignored<this> = this.#ignore('withDroppedCapabilities')
  readonly withEntrypoint: Ignored<this> = this.#ignore('withEntrypoint')
  readonly withExtraHosts: Ignored<this> = this.#ignore('withExtraHosts')
  readonly withHealthCheck: Ignored<this> = this.#ignore('withHealthCheck')
  readonly withIpcMode: Ignored<this> = this.#ignore('withIpcMode')
  readonly withNetwork: Ignored<this> = this.#ignore('withNetwork')
  readonly withNetworkMode: Ignored<this> = this.#ignore('withNetworkMode')
  readonly withPlatform: Ignored<this> = this.#ignore('withPlatform')
  readonly withPrivilegedMode: Ignored<this> = this.#ignore('withPrivilegedMode')
  readonly withPullPolicy: Ignored<this> = this.#ignore('withPullPolicy')
  readonly withResourcesQuota: Ignored<this> = this.#ignore('withResourcesQuota')
  readonly withSecurityOpt: Ignored<this> = this.#ignore('withSecurityOpt')
  readonly withSharedMemorySize: Ignored<this> = this.#ignore('withSharedMemorySize')
  readonly withTmpFs: Ignored<this> = this.#ignore('withTmpFs')
  readonly withUlimits: Ignored<this> = this.#ignore('withUlimits')
  readonly withUser: Ignored<this> = this.#ignore('withUser')
  readonly withWaitStrategy: Ignored<this> = this.#ignore('withWaitStrategy')
  readonly withWorkingDir: Ignored<this> = this.#ignore('withWorkingDir')

  /** Resolves when the broker is ready. Throws `KafketteError` with its output if it cannot start. */
  async start(): Promise<StartedKafkaContainer> {
    await this.beforeContainerCreated()
    for (const hook of ['containerCreated', 'containerStarting', 'containerStarted']) {
      if (hook in this) this.#ignored.add(hook)
    }
    const hint = /Network|ZooKeeper/.test([...this.#ignored].join()) ? NETWORK_HINT : ''
    warnOfIgnored([...this.#ignored], hint)
    if (!this.#isReusable) return this.#launch()
    const parts = [this.environment, this.#ports, this.#files, this.#labels, this.#secure?.sasl]
    const key = JSON.stringify([this.#image, this.#name, this.#hostname, this.#aliases, ...parts])
    const launch = (): Promise<StartedKafkaContainer> => this.#launch()
    const started =
      reusable.get(key)?.then((found) => (found.isStopped ? launch() : found), launch) ?? launch()
    reusable.set(key, started)
    return started
  }

  #launch(): Promise<StartedKafkaContainer> {
    const id = randomBytes(32).toString('hex')
    return StartedKafkaContainer.start({
      id,
      name: this.#name ?? `kafkette-${id.slice(0, 12)}`,
      labels: this.#labels,
      image: this.#image,
      hostname: this.#hostname ?? id.slice(0, 12),
      aliases: this.#aliases,
      environment: this.environment,
      ports: [...this.#ports, BROKER_PORT],
      files: this.#files,
      login: this.#secure?.sasl,
      startupTimeoutMs: this.#startupTimeoutMs,
      logConsumer: this.#logConsumer,
    })
  }

  /** Sets the listeners, replacing those of `withEnvironment`. A subclass may change them afterwards. */
  protected beforeContainerCreated(): Promise<void> {
    const { KAFKA_BROKER_ID: id = '1', KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: map = '' } =
      this.environment
    const ports = { PLAINTEXT: CLIENT_PORT, BROKER: BROKER_PORT, ...this.#addSecureListener() }
    const listeners = Object.entries(ports).map(([name, port]) => `${name}://0.0.0.0:${port}`)
    const protocols = new Set(map.split(','))
    if (this.#secure) protocols.add('SECURE:SASL_SSL')
    const advertised = listeners.join().replaceAll('0.0.0.0', 'localhost')
    if (this.#isKraft) {
      listeners.push(`CONTROLLER://0.0.0.0:${CONTROLLER_PORT}`)
      protocols.add('CONTROLLER:PLAINTEXT')
      this.withEnvironment({
        KAFKA_NODE_ID: id,
        KAFKA_PROCESS_ROLES: 'broker,controller',
        KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
        KAFKA_CONTROLLER_QUORUM_VOTERS: `${id}@localhost:${CONTROLLER_PORT}`,
      })
    } else this.withEnvironment({ KAFKA_ZOOKEEPER_CONNECT: 'localhost:2181' })
    const managed = { KAFKA_LISTENERS: listeners.join(), KAFKA_ADVERTISED_LISTENERS: advertised }
    for (const [name, value] of Object.entries(managed)) {
      if ((this.environment[name] ?? value) !== value) this.#ignored.add(name)
    }
    this.withEnvironment({
      ...managed,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: [...protocols].join(),
    })
    return Promise.resolve()
  }

  #addSecureListener(): Readonly<Record<string, number>> {
    if (this.#secure === undefined) return {}
    const { port, sasl, keystore, truststore } = this.#secure
    for (const [kind, store] of Object.entries({ KEYSTORE: keystore, TRUSTSTORE: truststore })) {
      if (store === undefined) continue
      const target = `${SECRETS}/server.${kind.toLowerCase()}.pfx`
      this.withCopyContentToContainer([{ content: store.content, target }]).withEnvironment({
        [`KAFKA_SSL_${kind}_LOCATION`]: target,
        [`KAFKA_SSL_${kind}_PASSWORD`]: store.passphrase,
        [`KAFKA_SSL_${kind}_TYPE`]: 'PKCS12',
      })
    }
    this.withExposedPorts(port).withEnvironment({
      KAFKA_SASL_ENABLED_MECHANISMS: sasl.mechanism,
      [`KAFKA_LISTENER_NAME_SECURE_${sasl.mechanism}_SASL_JAAS_CONFIG`]:
        'org.apache.kafka.common.security.scram.ScramLoginModule required;',
    })
    return { SECURE: port }
  }

  #ignore(method: string): Ignored<this> {
    return () => {
      this.#ignored.add(method)
      return this
    }
  }
}
