import { useEffect, useLayoutEffect, useState } from 'preact/hooks'
import type { Catalogue } from '../../model/playground.ts'
import { messageOf } from '../../../dashboard/app/index.ts'
import { AddressBar } from './address-bar.ts'
import { PagePlayer, type PlayerState } from './player.ts'
import { DEFAULT_SEED, WELCOME, type RunRequest } from './run-request.ts'
import { startWorker } from './start-worker.ts'
import { connectWorker } from './worker-client.ts'

/** A message may quote a link, which can be of any length. */
const MAX_MESSAGE_LENGTH = 400
const NO_CATALOGUE: Catalogue = { lessons: [], challenges: [], scenarios: [] }

/** The parts of the page that never change. */
export interface Controls {
  readonly player: PagePlayer
  readonly addressBar: AddressBar
  /** Shows the message if the command rejects. */
  readonly attempt: (command: Promise<unknown>) => void
  readonly dismiss: () => void
}

export interface Playground {
  readonly controls: Controls
  readonly state: PlayerState
  readonly catalogue: Catalogue
  /** Why the last link or command was rejected. */
  readonly problem: string | null
  /** Set if the worker has ended, after which nothing works until the page is reloaded. */
  readonly failure: string | null
}

/** Starts the worker, and plays the run that the URL names, or else `startLesson` or the first screen. */
export function usePlayground(startLesson: string | undefined): Playground {
  const [catalogue, setCatalogue] = useState(NO_CATALOGUE)
  const [problem, setProblem] = useState<string | null>(null)
  const [failure, setFailure] = useState<string | null>(null)
  const [api] = useState(() => connectWorker(startWorker, setFailure))

  const [controls] = useState<Controls>(() => {
    const player = new PagePlayer(api)
    const addressBar = new AddressBar(player, (reason) =>
      setProblem(reason && shorten(`This link was refused. ${reason}`)),
    )
    const attempt = (command: Promise<unknown>): void =>
      void command.catch((error: unknown) => setProblem(shorten(messageOf(error))))

    attempt(addressBar.follow(openingRun(startLesson)))
    return { player, addressBar, attempt, dismiss: () => setProblem(null) }
  })

  const { player, attempt } = controls
  const [state, setState] = useState(player.state)
  useLayoutEffect(() => player.subscribe(() => setState(player.state)), [player])

  // The catalogue loads the code of every scenario, so it waits until a cluster has been painted.
  const { run } = state
  const hasStarted = run !== null && (run.phase !== 'seeking' || run.startMs < run.atMs)
  const needsCatalogue = hasStarted && catalogue === NO_CATALOGUE
  useEffect(() => {
    if (needsCatalogue) attempt(api.catalogue().then(setCatalogue))
  }, [needsCatalogue, api, attempt])

  const isMoving = failure === null && (state.mode !== 'paused' || state.run?.phase === 'seeking')
  useEffect(() => {
    if (!isMoving) return undefined
    const tick = (nowMs: number): void => {
      request = requestAnimationFrame(tick)
      attempt(player.tick(nowMs))
    }
    let request = requestAnimationFrame(tick)
    return () => cancelAnimationFrame(request)
  }, [isMoving, player, attempt])

  return { controls, state, catalogue, problem, failure }
}

function openingRun(name: string | undefined): RunRequest {
  return name === undefined ? WELCOME : { setup: { kind: 'lesson', name }, seed: DEFAULT_SEED }
}

function shorten(text: string): string {
  return text.length > MAX_MESSAGE_LENGTH ? `${text.slice(0, MAX_MESSAGE_LENGTH)}…` : text
}
