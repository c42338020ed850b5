import { setTimeout } from '../../../src/real/system-timers.ts'
import type { Cluster } from '../../../fixture/cluster/cluster.ts'
import type { FrameSource } from '../frame-stream.ts'
import type { PageData } from '../../model/page-data.ts'
import type { Outcome, Recording } from '../../model/recording.ts'
import { renderPage, replayPage } from '../page.ts'
import { Recorder } from '../../frames/recorder.ts'
import type { RunFeed } from '../../frames/run-feed.ts'
import type { RunServer } from './run-server.ts'
import { RunSource, type ClusterRun } from './run-source.ts'
import { checkOutputs, writeOutput } from '../../../src/real/output-file.ts'

const POLL_MS = 20

const UNFINISHED: Outcome = {
  verdict: 'unfinished',
  summary: 'The run has not finished, so there is nothing to replay.',
  details: [],
  violationMs: null,
  timeline: [],
}

export interface RunViewerOptions {
  /** The replay file, and the name of the option that an error should blame. */
  readonly file?: { readonly path: string; readonly option: string }
  /** Shows the runs that happen in real time, and finally the replay. */
  readonly server?: RunServer
}

/** A real-time source that also tells its time. */
export interface TimedSource extends FrameSource {
  nowMs(): number
}

/**
 * Records a series of runs, and keeps one of them for the replay. For each run, call `begin`, supply
 * frames, call `conclude`, and call `keep` if the replay should show it. Finally call `publish`.
 */
export class RunViewer {
  readonly #options: RunViewerOptions
  #title = 'Replay'
  #recorder = new Recorder()
  #outcome = UNFINISHED
  #kept: PageData = this.#toPage([])

  /** Throws `ConfigError` if the file cannot be written. */
  constructor(options: RunViewerOptions) {
    this.#options = options
    if (options.file !== undefined) checkOutputs([{ ...options.file, format: 'page' }])
    // An unwritable file should not waste a long run, nor a stale file survive an interrupted one.
    this.#write()
  }

  /** The feed of the current run. */
  get feed(): RunFeed {
    return this.#recorder.feed
  }

  /** Starts a run, and forgets the previous one unless it was kept. */
  begin(title: string): Recorder {
    this.#title = title
    this.#recorder = new Recorder()
    this.#outcome = UNFINISHED
    return this.#recorder
  }

  /** Records and shows a source until the result is disposed of. */
  async watch(source: TimedSource): Promise<AsyncDisposable> {
    await this.#options.server?.show({ page: { title: this.#title, features: null }, source })
    return this.#record(source)
  }

  /** Like `watch`, with the full dashboard. Dispose of the result before the cluster stops. */
  async watchCluster(k: Cluster, run: ClusterRun): Promise<AsyncDisposable> {
    const source = new RunSource(k.components, this.feed, run)
    await this.#options.server?.replace(async (http, extend) => {
      const { serveClusterDashboard } = await import('../cluster-dashboard.ts')
      return serveClusterDashboard(k, { http, title: this.#title, run: { source, extend } })
    })
    return this.#record(source)
  }

  /** A later call for the same run replaces the fields that it gives. */
  conclude(outcome: Partial<Outcome>): void {
    this.#outcome = { ...this.#outcome, ...outcome }
  }

  /** Chooses the current run for the replay. The notes tell the reader why. */
  keep(...notes: readonly string[]): void {
    this.#kept = this.#toPage(notes)
  }

  /** Chooses a run that another process has recorded. */
  keepRecording(title: string, recording: Recording): void {
    this.#kept = replayPage(title, recording)
  }

  /** Writes and serves the replay. */
  async publish(): Promise<void> {
    this.#write()
    await this.#options.server?.show({ page: this.#kept, source: null })
  }

  #record(source: TimedSource): AsyncDisposable {
    const recorder = this.#recorder
    const ended = new AbortController()
    const addStep = async (): Promise<void> =>
      recorder.add(await source.frame(), (message) => source.inspect?.(message) ?? null)
    const recorded = (async (): Promise<void> => {
      while (!ended.signal.aborted) {
        if (recorder.isDue(source.nowMs())) await addStep()
        await new Promise<void>((resolve) => setTimeout(resolve, POLL_MS))
      }
      await addStep()
    })()
    return {
      [Symbol.asyncDispose]: async () => {
        ended.abort()
        await recorded
        await this.#options.server?.idle()
      },
    }
  }

  #toPage(notes: readonly string[]): PageData {
    return replayPage(this.#title, this.#recorder.toRecording(this.#outcome, notes))
  }

  #write(): void {
    const { file } = this.#options
    if (file !== undefined) writeOutput(file.option, file.path, renderPage(this.#kept))
  }
}
