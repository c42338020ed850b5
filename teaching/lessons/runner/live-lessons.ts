import { setTimeout as pause } from 'node:timers/promises'
import type { ClusterSource } from '../../../fixture/dashboard/cluster-source.ts'
import { listFaults } from '../../../fixture/dashboard/fault-list.ts'
import type { Cluster } from '../../../fixture/index.ts'
import type { Exhibit, Frame, Recording } from '../../../dashboard/model/index.ts'
import { LessonEnvironment } from '../api/environment.ts'
import type { Lesson } from '../api/lesson.ts'
import { startWelcomeTraffic } from '../welcome.ts'
import { cleanUp } from './cleanup.ts'
import { FixtureHost } from './fixture-host.ts'
import { LessonRunner, type Venue } from './lesson-runner.ts'
import { RoundRecorder } from './round-recorder.ts'

/** A cleanup that hangs must not block all later lessons. */
const CLEANUP_LIMIT_MS = 60_000
const WELCOME_PAUSE_MS = 1000

/** Runs lessons on a cluster of the fixture, one after another, for all viewers. */
export class LiveLessons {
  readonly runner: LessonRunner
  readonly #k: Cluster
  readonly #source: ClusterSource
  /** The attempts whose requests may still be in flight. */
  readonly #ended = new Set<FixtureHost>()
  #cleanup: Promise<unknown> = Promise.resolve()
  #host: FixtureHost | null = null
  #recorder: RoundRecorder | null = null
  #welcome: { readonly venue: Venue; readonly env: LessonEnvironment } | null = null

  constructor(k: Cluster, source: ClusterSource, lessons: readonly Lesson[], timeoutMs?: number) {
    this.#k = k
    this.#source = source
    this.runner = new LessonRunner(lessons, (lesson) => this.#createVenue(lesson), timeoutMs)
  }

  /** The recording of the current lesson's latest action; null before its first. */
  get replay(): Recording | null {
    return this.#recorder?.recording ?? null
  }

  exhibits(): readonly Exhibit[] {
    return this.#host?.exhibits() ?? []
  }

  /** Adds the current lesson's part to a frame of the cluster. */
  amend(frame: Frame): Frame {
    return this.#host?.amend(frame) ?? frame
  }

  /** Runs the first screen's producer and consumer until a lesson starts. */
  startWelcome(): Promise<void> {
    const venue = this.#createVenue({})
    const env = new LessonEnvironment(venue.host)
    this.#welcome = { venue, env }

    return startWelcomeTraffic(env, WELCOME_PAUSE_MS).catch((error: unknown) => {
      // A page that was already open may have started a lesson meanwhile.
      if (this.#welcome !== null) throw error
    })
  }

  close(): void {
    this.#endWelcome()
    this.runner.close()
  }

  #endWelcome(): void {
    this.#welcome?.venue.close()
    this.#welcome?.env.close()
    this.#welcome = null
  }

  #createVenue({ cluster }: Pick<Lesson, 'cluster'>): Venue {
    this.#endWelcome()

    const host = new FixtureHost(this.#k, this.#source, cluster)
    this.#host = host
    this.#recorder = null
    return {
      host,
      open: (env) => env.during('the cluster to be reset', () => this.#cleanUp(host)),
      present: (_, part, run) => (part === 'action' ? this.#record(host, run) : run()),
      faults: () => listFaults(this.#k.components),
      close: () => {
        host.close()
        this.#ended.add(host)
      },
    }
  }

  /** Cleanups run one after another, or a late one would delete the topics of a newer lesson. */
  #cleanUp(next: FixtureHost): Promise<void> {
    const cleanup = this.#cleanup.then(async () => {
      const ended = [...this.#ended]
      await cleanUp(next.k, ended)
      // A client that is still running returns to the picture with its next request.
      const { messages } = this.#source
      await Promise.all(messages.clients().map(({ id }) => messages.forget(id)))
      for (const host of ended) this.#ended.delete(host)
    })
    const limit = pause(CLEANUP_LIMIT_MS, undefined, { ref: false })
    this.#cleanup = Promise.race([cleanup.catch(() => undefined), limit])
    return cleanup
  }

  #record<T>(host: FixtureHost, action: () => Promise<T>): Promise<T> {
    this.#recorder = new RoundRecorder(this.#source, host)
    return this.#recorder.record(action)
  }
}
