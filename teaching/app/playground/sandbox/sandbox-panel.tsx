import type { JSX } from 'preact'
import { useMemo, useRef } from 'preact/hooks'
import type { Frame } from '../../../../dashboard/model/index.ts'
import type { SandboxState } from '../../../model/sandbox.ts'
import { awaitsResult, type PagePlayer } from '../player.ts'
import { DEFAULT_SEED } from '../run-request.ts'
import type { Playground } from '../use-playground.ts'
import { ChallengeBrief, ControlsKey, ScenarioBrief } from './briefs.tsx'
import { ClusterTools, Notice } from './cluster-tools.tsx'
import { Counter } from './counter.tsx'
import { SandboxContext, type Sandbox } from './sandbox-context.tsx'

interface NextAction {
  readonly label: string
  readonly run: () => Promise<unknown>
}

/** The goal, the counts and the next action of a sandbox, a challenge or a scenario. */
export function SandboxPanel({
  playground,
}: {
  readonly playground: Playground
}): JSX.Element | null {
  const { activity, incident } = playground.state
  const { sandbox } = activity
  const next = chooseNextAction(playground)

  // Frames arrive far more often than the activity changes.
  return useMemo(
    () =>
      sandbox === undefined ? null : <Panel playground={playground} state={sandbox} next={next} />,
    [activity, incident, next?.label],
  )
}

interface PanelProps {
  readonly playground: Playground
  readonly state: SandboxState
  readonly next: NextAction | null
}

function Panel({ playground, state, next }: PanelProps): JSX.Element {
  const { player, attempt, dismiss } = playground.controls
  const { scenario } = playground.state.activity
  const { challenge } = state
  const root = useRef<HTMLElement>(null)

  const start = (command: Promise<unknown>): void => {
    dismiss()
    attempt(command)
  }
  const sandbox: Sandbox = {
    state,
    act: (action) => player.act(action),
    attempt: (action) => start(player.act(action)),
  }

  const proceed = (action: NextAction, clickCount: number): void => {
    // The second half of a double click would trigger the following action.
    if (clickCount > 1) return

    // The button is about to disappear or to get another meaning.
    root.current?.focus({ preventScroll: true })
    start(action.run())
  }

  return (
    <SandboxContext.Provider value={sandbox}>
      <section ref={root} class="sandbox" aria-labelledby="sandbox-title" tabIndex={-1}>
        <Brief playground={playground} state={state} next={next} />
        <Counter state={state} />
        {(scenario?.outcome ?? challenge?.explanation ?? null) === null && <ControlsKey />}
        <div class="guide-action">
          {next === null ? (
            <PictureHint />
          ) : (
            <button type="button" class="primary" onClick={({ detail }) => proceed(next, detail)}>
              {next.label}
            </button>
          )}
          <ClusterTools />
        </div>
      </section>
    </SandboxContext.Provider>
  )
}

function Brief({ playground, state, next }: PanelProps): JSX.Element {
  const { player, attempt } = playground.controls
  const { incident, activity } = playground.state
  const { scenario } = activity
  const { challenge } = state
  const isFreePlay = challenge === undefined && scenario === undefined
  const isSolved = challenge?.verdict === 'solved'

  return (
    <div class="brief" role="group" aria-label="Description" tabIndex={0}>
      <div class="brief-row">
        <h2 id="sandbox-title">{challenge?.title ?? scenario?.name ?? 'Sandbox'}</h2>
        {isFreePlay && next !== null && <PictureHint />}
      </div>
      <div role="alert">
        {incident !== null && !isSolved && <p class="callout bad">{incident.text}</p>}
      </div>
      {challenge !== undefined && (
        <ChallengeBrief challenge={challenge} isHintPrimary={next === null} />
      )}
      {scenario !== undefined && (
        <ScenarioBrief scenario={scenario} onSeek={(atMs) => attempt(player.seek(atMs))} />
      )}
      {isFreePlay && (
        <p class="wide-only">
          Send a record, kill a broker or cut a link, and see whether every record survives.
        </p>
      )}
      <Notice notice={state.notice} />
      {listProblems(state).map((problem) => (
        <p key={problem} class="callout warn">
          {problem}
        </p>
      ))}
    </div>
  )
}

function PictureHint(): JSX.Element {
  return <small class="muted">Select any box to act on it.</small>
}

/** Null if the next action is in the picture. */
function chooseNextAction({ state, controls, catalogue }: Playground): NextAction | null {
  const { player, addressBar } = controls
  const { run, mode, frame, activity } = state
  const challenge = activity.sandbox?.challenge
  if (run === null || run.phase === 'failed') return null

  if (challenge?.verdict === 'solved') {
    const { challenges } = catalogue
    const name =
      challenges[challenges.findIndex(({ title }) => title === challenge.title) + 1]?.name
    const setup =
      name === undefined ? { kind: 'sandbox' as const } : { kind: 'challenge' as const, name }
    const label = name === undefined ? 'Open the sandbox' : 'Next challenge'
    return { label, run: () => addressBar.begin({ setup, seed: DEFAULT_SEED }) }
  }

  const play: NextAction = { label: 'Continue', run: async () => player.setMode('playing') }
  if (challenge?.hasTest === true && challenge.verdict !== 'testing') {
    return { label: 'Run the test', run: () => player.act({ kind: 'run-test' }).then(play.run) }
  }
  if (mode === 'paused') return play
  if (awaitsResult(state))
    return { label: 'Show the verdict', run: async () => player.setMode('skipping') }

  // In a challenge, the viewer has to find the right faults, so none is suggested.
  if (challenge !== undefined) return null
  if (frame.faults.length === 0) return offerCrash(player, frame)

  return { label: 'Repair everything', run: () => player.act({ kind: 'repair' }) }
}

/** Null if no running broker leads a partition. */
function offerCrash(player: PagePlayer, { nodes, partitions }: Frame): NextAction | null {
  const node = nodes.find(
    ({ id, process }) => process === 'running' && partitions.some(({ leader }) => leader === id),
  )
  if (node?.name === undefined) return null

  const target = node.name
  return { label: `Crash broker ${node.id}`, run: () => player.act({ kind: 'kill', target }) }
}

/** A client's errors come and go with its retries, so only its menu shows them. */
function listProblems({ nodes, connectors }: SandboxState): readonly string[] {
  const sources = [
    ...nodes.map(({ id, isBroker, error }) => ({
      name: `${isBroker ? 'Broker' : 'Controller'} ${id}`,
      error,
    })),
    ...connectors,
  ]

  return sources.flatMap(({ name, error }) => (error === null ? [] : `${name}: ${error}`))
}
