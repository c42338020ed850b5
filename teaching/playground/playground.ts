import { diffFrames, EMPTY_FRAME } from '../../dashboard/model/index.ts'
import type { Action, Catalogue, PlaygroundApi, Setup, Update } from '../model/playground.ts'
import type { MessageDetail } from '../../failures/history/traffic.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { Lesson } from '../lessons/index.ts'
import type { Activity } from './activity.ts'
import { assertLinkable, decodeLink, encodeLink, MAX_TIME_US, type RunSpec } from './link.ts'
import { RunPlayer } from './player.ts'
import type { Snapshot } from './timeline.ts'

const DIVERGED =
  'This run may differ from the original, because its trace does not match the link. The link probably comes from another version of this page.'

interface PlaygroundOptions {
  /** A teacher's lessons, which are listed first. */
  readonly lessons?: readonly Lesson[]
}

const loadLessons = () => import('./lessons/lesson-activity.ts')
const loadScenarios = () => import('./scenarios/scenario-activity.ts')
const loadChallenges = () => import('./challenges/challenge-activity.ts')

/** Serves the page's calls, one at a time. It runs in a Web Worker, and equally in Node. */
export class Playground implements PlaygroundApi {
  readonly #options: PlaygroundOptions
  #player: RunPlayer | null = null
  /** The content of the last update. */
  #shown: Snapshot | null = null
  #link: { readonly of: RunSpec; readonly text: string } | null = null

  constructor(options: PlaygroundOptions = {}) {
    this.#options = options
  }

  catalogue(): Promise<Catalogue> {
    return listActivities(this.#options)
  }

  async start(setup: Setup, seed: number): Promise<Update> {
    const spec = { setup, seed, actions: [] }
    assertLinkable(spec)
    return this.#begin(spec, 0)
  }

  async open(link: string, atMs?: number): Promise<Update> {
    const spec = decodeLink(link)
    return this.#begin(spec, atMs === undefined ? (spec.actions.at(-1)?.[0] ?? 0) : toUs(atMs))
  }

  async advance(ms: number): Promise<Update> {
    const player = this.#current()
    const incident = await player.advance(toUs(Math.min(ms, MAX_TIME_US / 1000)))
    return { ...this.#update(player), incident }
  }

  step(includesRoutine: boolean): Promise<Update> {
    return this.#move((player) => player.step(includesRoutine))
  }

  back(includesRoutine: boolean): Promise<Update> {
    return this.#move((player) => player.back(includesRoutine))
  }

  seek(atMs: number): Promise<Update> {
    return this.#move((player) => player.seek(toUs(atMs)))
  }

  act(action: Action): Promise<Update> {
    return this.#move((player) => player.act(action))
  }

  async inspect(message: number): Promise<MessageDetail | null> {
    return this.#current().run.activity.stage.observer.inspect(message)
  }

  async traceHash(): Promise<string> {
    return this.#current().traceHash()
  }

  /** A setup that is rejected leaves the current run as it is. */
  async #begin(spec: RunSpec, targetUs: number): Promise<Update> {
    const create = await activityFactory(spec.setup, spec.seed, this.#options)
    this.#player = new RunPlayer(create, spec, targetUs)
    return this.advance(0)
  }

  async #move(move: (player: RunPlayer) => Promise<void>): Promise<Update> {
    const player = this.#current()
    await move(player)
    return this.#update(player)
  }

  #update(player: RunPlayer): Update {
    const { run, playheadUs, targetUs } = player
    const { spec } = run
    const before = this.#shown
    const snapshot = player.snapshot()
    const atMs = playheadUs / 1000
    const error = player.isAtHead ? run.error : null
    this.#shown = snapshot
    if (this.#link?.of !== spec) this.#link = { of: spec, text: encodeLink(spec) }
    return {
      setup: spec.setup,
      seed: spec.seed,
      link: this.#link.text,
      atMs,
      startMs: (run.startUs ?? playheadUs) / 1000,
      endMs: player.endUs / 1000,
      phase: error === null ? phaseOf(player, snapshot) : 'failed',
      targetMs: targetUs === null ? null : targetUs / 1000,
      error,
      warning: run.hasDiverged ? DIVERGED : null,
      patch: { ...diffFrames(before?.frame ?? EMPTY_FRAME, snapshot.frame), atMs },
      feed: snapshot.feed === before?.feed ? null : snapshot.feed,
      activity: snapshot.activity === before?.activity ? null : snapshot.activity,
      message: player.message,
      incident: null,
    }
  }

  #current(): RunPlayer {
    if (this.#player === null) throw new ConfigError('No run has been started')
    return this.#player
  }
}

function phaseOf({ targetUs, hasLaterActions }: RunPlayer, { phase }: Snapshot): Update['phase'] {
  if (targetUs !== null || phase === 'preparing') return 'seeking'
  // A run that is being repeated does not wait for an action that it already has.
  return hasLaterActions ? 'running' : phase
}

function toUs(ms: number): number {
  if (!(ms >= 0 && ms * 1000 <= MAX_TIME_US)) {
    throw new ConfigError(`Expected a time from 0 to ${MAX_TIME_US / 1000} ms, found ${ms}`)
  }
  return Math.round(ms * 1000)
}

async function listActivities(options: PlaygroundOptions): Promise<Catalogue> {
  return {
    lessons: (await loadLessons()).listPageLessons(options.lessons),
    challenges: (await loadChallenges()).listChallenges(),
    scenarios: (await loadScenarios()).listScenarios(),
  }
}

/**
 * Returns a function that creates the activity anew, each time that its run is repeated. Throws
 * `ConfigError` for an unknown name or setting.
 */
async function activityFactory(
  setup: Setup,
  seed: number,
  options: PlaygroundOptions,
): Promise<() => Activity> {
  switch (setup.kind) {
    case 'welcome': {
      const { WelcomeActivity } = await import('./lessons/welcome-activity.ts')
      return () => new WelcomeActivity(seed, options.lessons)
    }
    case 'sandbox': {
      const { SandboxActivity } = await import('./sandbox/sandbox-activity.ts')
      return () => new SandboxActivity(seed)
    }
    case 'challenge':
      return (await loadChallenges()).challengeFactory(setup.name, seed)
    case 'lesson':
      return (await loadLessons()).lessonFactory(setup, seed, options.lessons)
    case 'scenario':
      return (await loadScenarios()).scenarioFactory(setup.name, seed)
  }
}
