import { TimeoutError } from '../../src/base/errors.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { Clock, Timer } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import { ErrorCode, errorName } from '../../src/wire/error-codes.ts'
import {
  brokerRegistrationApi,
  type BrokerRegistrationRequest,
} from '../../src/wire/messages/62-broker-registration.ts'
import {
  brokerHeartbeatApi,
  type BrokerHeartbeatResponse,
} from '../../src/wire/messages/63-broker-heartbeat.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { ControllerSender } from '../api/request-context.ts'

export interface BrokerLifecycleOptions {
  readonly brokerId: number
  readonly incarnationId: Uuid
  /** The epoch under which a copied broker is already registered and unfenced, or null. */
  readonly resumedEpoch: number | null
  readonly channel: ControllerSender
  readonly clock: Clock
  readonly events: EventSink
  /** The cluster id, listeners, rack, log directories and previous broker epoch. */
  readonly registration: Input<BrokerRegistrationRequest>
  readonly heartbeatIntervalMs: number
  readonly sessionTimeoutMs: number
  /** log.dir.failure.timeout.ms: the time allowed for reporting a failed log directory. */
  readonly directoryTimeoutMs: number
  /** The last metadata offset this broker has applied; -1 when none. */
  readonly metadataOffset: () => number
  /** The log directories that must not receive new replicas. */
  readonly cordonedDirectories: () => readonly Uuid[]
  /** Whether an upgrade of metadata.version has left the registration without log directories. */
  readonly isRegistrationOutdated: () => boolean
  /** Called when the controller accepts the registration. */
  readonly onRegistered: (brokerEpoch: number) => void
  readonly onUnfenced: () => void
  /** All leaderships have moved away; the broker may stop. */
  readonly onShutdownAllowed: () => void
  /** Called if a failed directory was not reported in time, so its leaders cannot move. */
  readonly onFatal: (error: Error) => void
}

type HeartbeatResult = Pick<BrokerHeartbeatResponse, 'errorCode' | 'isFenced' | 'shouldShutDown'>

/** The delay after a failed registration, and between heartbeats awaiting a state change. */
const RETRY_MS = 20
const REGISTRATION_VERSION = 4
const HEARTBEAT_VERSION = 2

/**
 * Registers the broker and sends heartbeats (KIP-631). The broker starts fenced and is unfenced
 * once it has caught up with the metadata. A controlled shutdown first moves its leaderships.
 */
export class BrokerLifecycle {
  readonly #options: BrokerLifecycleOptions
  #brokerEpoch = -1
  #isReady = false
  /** A copied broker is unfenced from the start, and keeps its session while it opens its logs. */
  #isResuming = false
  #isUnfenced = false
  #wantsShutdown = false
  #isStopped = false
  #isInFlight = false
  /** Whether the state changed after the in-flight heartbeat was sent. */
  #hasPendingChange = false
  #timer: Timer | null = null
  /** The failed log directories, each with a timer until the controller acknowledges it. */
  readonly #offlineDirectories = new Map<Uuid, Timer | null>()

  constructor(options: BrokerLifecycleOptions) {
    this.#options = options
  }

  get brokerEpoch(): number {
    return this.#brokerEpoch
  }

  get isUnfenced(): boolean {
    return this.#isUnfenced
  }

  start(): void {
    const { resumedEpoch, onRegistered } = this.#options
    if (resumedEpoch === null) {
      this.#register()
      return
    }
    this.#brokerEpoch = resumedEpoch
    this.#isResuming = true
    this.#scheduleHeartbeat()
    onRegistered(resumedEpoch)
  }

  /** Call when the logs are loaded. Heartbeats then request unfencing. */
  ready(): void {
    this.#isReady = true
    this.#heartbeatNow()
  }

  /** Requests a controlled shutdown, which moves all leaderships, then calls `onShutdownAllowed`. */
  beginControlledShutdown(): void {
    this.#wantsShutdown = true
    this.#heartbeatNow()
  }

  /** Reports a failed log directory in all later heartbeats. */
  directoryFailed(id: Uuid): void {
    if (this.#isStopped || this.#offlineDirectories.has(id)) return
    const { clock, directoryTimeoutMs, onFatal } = this.#options
    const timer = clock.after(directoryTimeoutMs, 'broker-lifecycle.directory', () => {
      this.#offlineDirectories.set(id, null)
      if (this.#isStopped) return
      onFatal(new TimeoutError(`Timed out reporting offline log directory ${id} to the controller`))
    })
    this.#offlineDirectories.set(id, timer)
    this.#heartbeatNow()
  }

  /** Reports a change in the cordoned directories immediately. */
  directoriesCordoned(): void {
    this.#heartbeatNow()
  }

  stop(): void {
    this.#isStopped = true
    for (const timer of this.#offlineDirectories.values()) {
      if (timer !== null) this.#options.clock.cancel(timer)
    }
    if (this.#timer !== null) this.#options.clock.cancel(this.#timer)
  }

  #register(): void {
    const { channel, registration, sessionTimeoutMs, brokerId, incarnationId } = this.#options
    const body = { ...registration, brokerId, incarnationId }
    channel.send(
      brokerRegistrationApi,
      REGISTRATION_VERSION,
      body,
      sessionTimeoutMs,
      (error, response) => {
        if (this.#isStopped) return
        if (error !== null || response === null || response.errorCode !== ErrorCode.NONE) {
          this.#emitRejection('registration', response?.errorCode)
          this.#after(RETRY_MS, () => {
            this.#register()
          })
          return
        }
        this.#brokerEpoch = response.brokerEpoch
        this.#options.onRegistered(response.brokerEpoch)
        this.#heartbeat()
      },
    )
  }

  #heartbeat(): void {
    const { channel, brokerId, sessionTimeoutMs, metadataOffset } = this.#options
    this.#isInFlight = true
    this.#hasPendingChange = false
    const reported = [...this.#offlineDirectories.keys()]
    const body = {
      brokerId,
      brokerEpoch: this.#brokerEpoch,
      currentMetadataOffset: metadataOffset(),
      wantFence: !this.#isReady && !this.#isResuming,
      wantShutDown: this.#wantsShutdown,
      offlineLogDirs: reported,
      cordonedLogDirs: this.#options.cordonedDirectories(),
    }
    channel.send(
      brokerHeartbeatApi,
      HEARTBEAT_VERSION,
      body,
      sessionTimeoutMs,
      (error, response) => {
        this.#isInFlight = false
        if (this.#isStopped) return
        if (error === null && response !== null) this.#onHeartbeatResponse(response, reported)
        if (this.#isStopped || this.#brokerEpoch === -1) return
        if (this.#hasPendingChange) this.#heartbeatNow()
        else this.#scheduleHeartbeat()
      },
    )
  }

  #onHeartbeatResponse(response: HeartbeatResult, reportedDirectories: readonly Uuid[]): void {
    if (
      response.errorCode === ErrorCode.STALE_BROKER_EPOCH ||
      response.errorCode === ErrorCode.BROKER_ID_NOT_REGISTERED
    ) {
      this.#emitRejection('heartbeat', response.errorCode)
      this.#brokerEpoch = -1
      this.#isResuming = false
      this.#isUnfenced = false
      this.#after(RETRY_MS, () => {
        this.#register()
      })
      return
    }
    if (response.errorCode !== ErrorCode.NONE) return
    for (const id of reportedDirectories) this.#onDirectoryReported(id)
    if (response.shouldShutDown) {
      this.stop()
      this.#options.onShutdownAllowed()
      return
    }
    const wasUnfenced = this.#isUnfenced
    this.#isUnfenced = this.#isReady && !response.isFenced
    if (this.#isUnfenced && !wasUnfenced) this.#options.onUnfenced()
  }

  #onDirectoryReported(id: Uuid): void {
    const timer = this.#offlineDirectories.get(id) ?? null
    if (timer === null) return
    this.#options.clock.cancel(timer)
    this.#offlineDirectories.set(id, null)
    this.#options.events.emit('log-directory.reported', { id })
  }

  #scheduleHeartbeat(): void {
    const isWaiting = (this.#isReady && !this.#isUnfenced) || this.#wantsShutdown
    this.#after(isWaiting ? RETRY_MS : this.#options.heartbeatIntervalMs, () => {
      if (this.#options.isRegistrationOutdated()) this.#register()
      else this.#heartbeat()
    })
  }

  #heartbeatNow(): void {
    if (this.#isStopped || this.#brokerEpoch === -1) return
    if (this.#isInFlight) {
      this.#hasPendingChange = true
      return
    }
    this.#after(0, () => {
      this.#heartbeat()
    })
  }

  #after(delayMs: number, fn: () => void): void {
    if (this.#timer !== null) this.#options.clock.cancel(this.#timer)
    this.#timer = this.#options.clock.after(delayMs, 'broker-lifecycle', fn)
  }

  #emitRejection(request: string, code: number | undefined): void {
    if (code === undefined || code === ErrorCode.NONE) return
    this.#options.events.emit('broker.refused', { request, error: errorName(code) })
  }
}
