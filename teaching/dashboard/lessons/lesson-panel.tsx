import type { ComponentChildren, JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type {
  LessonProgress,
  LessonState,
  LessonSummary,
} from '../../../fixture/observer/model/lesson-state.ts'
import { Badge } from '../components/badge.tsx'
import { Problem } from '../components/problem.tsx'
import { linkTo } from '../state/location.ts'
import { useAction } from '../state/requests.ts'
import { LessonButton } from './lesson-button.tsx'
import { Question, Result } from './lesson-round.tsx'
import { changedSettings, LessonSettings, type Settings } from './lesson-settings.tsx'

/** The panel shows the message of a command that rejects. */
export interface LessonCommands {
  /** Starts or restarts a lesson. `settings` has only the values that differ from the defaults. */
  start(name: string, settings: Settings): Promise<unknown>
  /** `choice` is an index into the round's choices. */
  predict(choice: number): Promise<unknown>
  nextRound(): Promise<unknown>
}

interface LessonPanelProps {
  /** Null while it is unknown. */
  readonly state: LessonState | null
  readonly commands: LessonCommands
  /** Why the state may be out of date. */
  readonly error?: string | null
  /** Leaves the URL's view as it is until the lesson takes its next step. */
  readonly keepsView?: boolean
  /** Shown above the list of lessons. */
  readonly introduction?: string
  /** Further buttons, shown once the round's action has ended. */
  readonly children?: ComponentChildren
}

/** Must be inside a `Shell`. */
export function LessonPanel(props: LessonPanelProps): JSX.Element {
  const { state, commands, error = null, introduction, children } = props
  const run = useAction()
  const [showsList, setShowsList] = useState(false)
  const heading = useRef<HTMLHeadingElement>(null)
  const current = state?.current ?? null
  const lessons = state?.lessons ?? []
  const index = lessons.findIndex(({ name }) => name === current?.lesson)
  const shown = showsList ? null : current
  const start = (name: string, settings: Settings = {}): Promise<void> =>
    run(async () => {
      await commands.start(name, settings)
      setShowsList(false)
    })
  const keepsView = useRef(props.keepsView)
  useEffect(() => {
    if (keepsView.current !== true) openView(current)
    keepsView.current = false
  }, [current?.lesson, current?.step, current?.phase])
  useEffect(() => {
    // Each step removes the button that led to it. The focus stays put if it is anywhere else.
    if (document.activeElement === document.body) heading.current?.focus({ preventScroll: true })
    heading.current?.closest('.guide')?.scrollTo(0, 0)
  }, [shown?.lesson, shown?.step, shown?.phase])
  return (
    <section class="lessons" aria-label="Lesson">
      <div class="heading">
        <h2 ref={heading} tabIndex={-1}>
          {shown === null ? 'Lessons' : lessons[index]?.title}
        </h2>
        {shown !== null && shown.round !== null && (
          <span class="muted">
            {shown.round.number} of {shown.round.count}
          </span>
        )}
        {shown === null && current !== null && (
          <LessonButton onPress={() => setShowsList(false)}>Back to the lesson</LessonButton>
        )}
      </div>
      <Problem error={error} />
      {state !== null && shown === null && (
        <>
          {introduction !== undefined && <p>{introduction}</p>}
          <LessonList state={state} onStart={start} />
        </>
      )}
      {shown !== null && lessons[index]?.isRecorded && <RecordingLabel lesson={shown.lesson} />}
      {shown !== null && (
        <div class="lesson-body">
          <Step progress={shown} commands={commands} />
          <Controls
            progress={shown}
            next={lessons[index + 1]}
            onStart={start}
            onContinue={() => run(() => commands.nextRound())}
            onList={() => setShowsList(true)}
          >
            {children}
          </Controls>
        </div>
      )}
    </section>
  )
}

function RecordingLabel({ lesson }: { readonly lesson: string }): JSX.Element {
  return (
    <p class="recorded">
      <Badge tone="warn">Recording</Badge> This lesson needs Node, so the page plays a recorded run.{' '}
      <code>kafkette demo {lesson}</code> runs it live.
    </p>
  )
}

interface ControlsProps {
  readonly progress: LessonProgress
  readonly next: LessonSummary | undefined
  readonly onStart: (name: string, settings?: Settings) => unknown
  readonly onContinue: () => unknown
  readonly onList: () => unknown
  readonly children: ComponentChildren
}

function Controls(props: ControlsProps): JSX.Element {
  const { progress, next, onStart, onContinue, onList, children } = props
  const isObserved = progress.phase === 'observed'
  const isLastRound = progress.round?.number === progress.round?.count
  return (
    <div class="lesson-controls">
      <div class="buttons">
        {isObserved && !isLastRound && (
          <LessonButton isPrimary onPress={onContinue}>
            Continue
          </LessonButton>
        )}
        {isObserved && isLastRound && next !== undefined && (
          <LessonButton isPrimary onPress={() => onStart(next.name)}>
            Next lesson: {next.title}
          </LessonButton>
        )}
        {isObserved && children}
      </div>
      <LessonSettings
        key={JSON.stringify([progress.lesson, progress.settings])}
        settings={progress.settings}
        onRun={(settings) => onStart(progress.lesson, settings)}
      />
      <div class="buttons">
        <LessonButton
          isPrimary={progress.phase === 'failed'}
          onPress={() => onStart(progress.lesson, changedSettings(progress.settings))}
        >
          Restart
        </LessonButton>
        <LessonButton onPress={onList}>All lessons</LessonButton>
      </div>
    </div>
  )
}

interface StepProps {
  readonly progress: LessonProgress
  readonly commands: LessonCommands
}

function Step({ progress, commands }: StepProps): JSX.Element {
  const { step, phase, round, prediction, waitingFor, result, error } = progress
  return (
    <div class="step" aria-live="polite">
      {round !== null && (phase === 'predicting' || phase === 'acting') && (
        <Question
          key={step}
          round={round}
          prediction={prediction}
          onPredict={(choice) => commands.predict(choice)}
        />
      )}
      {(phase === 'preparing' || phase === 'acting') && (
        <p class="waiting">{waitingFor === null ? 'Working' : `Waiting for ${waitingFor}`}…</p>
      )}
      {round !== null && result !== null && (
        <Result round={round} prediction={prediction} result={result} />
      )}
      <Problem error={error} />
    </div>
  )
}

function openView(progress: LessonProgress | null): void {
  if (progress === null || progress.round === null || progress.phase === 'failed') return
  const { view, resultView = view } = progress.round
  const [name, id] = progress.phase === 'observed' ? resultView : view
  const hash = linkTo(name, id)
  if (location.hash !== hash) location.replace(hash)
}

interface LessonListProps {
  readonly state: LessonState
  readonly onStart: (name: string) => unknown
}

function LessonList({ state, onStart }: LessonListProps): JSX.Element {
  return (
    <ol class="lesson-list">
      {state.lessons.map(({ name, title, summary, isRecorded }) => (
        <li key={name}>
          <LessonButton onPress={() => onStart(name)}>
            <span class="heading">
              {title} {isRecorded && <Badge tone="warn">Recording</Badge>}{' '}
              {state.completed.includes(name) && <Badge tone="good">✓ Done</Badge>}
            </span>
            <small class="muted">{summary}</small>
          </LessonButton>
        </li>
      ))}
    </ol>
  )
}
