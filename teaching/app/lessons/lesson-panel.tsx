import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { LessonProgress } from '../../model/lesson-state.ts'
import { findUntaughtTerms, newTerms, stepOf, taughtTerms } from '../../model/taught.ts'
import {
  Badge,
  Dialog,
  linkTo,
  Menu,
  Problem,
  useAction,
  useDashboard,
} from '../../../dashboard/app/index.ts'
import { ClientCode } from './client-code.tsx'
import { ExerciseButton } from './exercise-button.tsx'
import { LessonButton } from './lesson-button.tsx'
import { TermList } from './term-list.tsx'
import { Question, Result } from './lesson-round.tsx'
import {
  changedSettings,
  SettingsDialog,
  taughtSettings,
  type LessonSettingValues,
} from './lesson-settings.tsx'
import type { Course } from './use-course.ts'
import { Welcome } from './welcome.tsx'

/** The panel shows the message of a command that rejects. */
export interface LessonCommands {
  /** Starts or restarts a lesson. `settings` has only the values that differ from the defaults. */
  start(name: string, settings: LessonSettingValues): Promise<unknown>
  /** `choice` is an index into the round's choices. */
  predict(choice: number): Promise<unknown>
  nextRound(): Promise<unknown>
}

/** The run has paused during an action. */
interface Pause {
  /** Describes the loss or duplicate that has paused it. */
  readonly incident: string | undefined
  readonly onContinue: () => void
}

interface LessonPanelProps<Progress = LessonProgress> {
  readonly course: Course
  readonly progress: Progress
  readonly commands: LessonCommands
  /** The page that the student is sent to after the last lesson. */
  readonly sandboxUrl: string
  readonly pause?: Pause
  /** The reason why the displayed progress may be out of date. */
  readonly error?: string | null
  /** Leaves the URL's view as it is until the lesson takes its next step. */
  readonly keepsView?: boolean
  /** Further buttons, shown once the round's action has ended. */
  readonly children?: ComponentChildren
}

interface LessonMenuProps {
  readonly progress: LessonProgress
  readonly onRestart: () => unknown
  readonly onSettings: () => void
}

/** Shows the first screen while `progress` is null. Must be inside a `Shell`. */
export function LessonPanel(props: LessonPanelProps<LessonProgress | null>): JSX.Element {
  const { course, progress, commands, sandboxUrl } = props
  const run = useAction()
  if (progress !== null) return <RunningLesson {...props} progress={progress} />

  const start = (name: string): Promise<void> => run(() => commands.start(name, {}))
  return <Welcome course={course} sandboxUrl={sandboxUrl} onStart={start} />
}

function RunningLesson(props: LessonPanelProps): JSX.Element {
  const { course, progress, commands, error = null, children } = props
  const { lesson: name, step, phase, round, settings } = progress
  const run = useAction()
  const { taught } = useDashboard()
  const [showsSettings, setShowsSettings] = useState(false)
  const heading = useRef<HTMLHeadingElement>(null)
  const keepsView = useRef(props.keepsView)

  useLayoutEffect(() => {
    if (keepsView.current !== true) openView(progress)
    keepsView.current = false

    // Each step removes the button that started it. Focus that is elsewhere is left alone.
    if (document.activeElement === document.body) heading.current?.focus({ preventScroll: true })
    heading.current?.closest('.guide')?.scrollTo(0, 0)
  }, [name, step, phase])

  const lesson = course.lessons.find((each) => each.name === name)
  const changes = changedSettings(settings)
  const restart = (chosen = changes): Promise<void> => run(() => commands.start(name, chosen))
  const openSettings = (): void => setShowsSettings(true)
  const isFinished = phase === 'observed' && round?.number === round?.count
  const isVariable = settings.some(({ choices }) => choices.length > 0)

  return (
    <section class="lessons" aria-label="Lesson">
      <div class="lesson-heading">
        <h2 ref={heading} tabIndex={-1}>
          <span class="lesson-number">{lesson?.number}</span> {lesson?.title}
        </h2>
        <span class="muted">{round !== null && `${round.number} of ${round.count}`}</span>
        <LessonMenu progress={progress} onRestart={() => restart()} onSettings={openSettings} />
      </div>
      <Problem error={error} />
      {Object.entries(changes).map(([id, value]) => (
        <p key={id} class="changed muted">
          Changed: <code>{`${id}=${value}`}</code>
        </p>
      ))}
      <Step {...props} />
      {(phase === 'observed' || phase === 'failed') && (
        <div class="guide-action">
          <NextButton {...props} />
          {isFinished && <ExerciseButton lesson={name} />}
        </div>
      )}
      {phase === 'observed' && (
        <div class="buttons">
          {children}
          {isVariable && isFinished && (
            <LessonButton onPress={openSettings}>Try another setting</LessonButton>
          )}
        </div>
      )}
      {lesson?.isRecorded && <RecordingLabel lesson={name} />}
      <ClientCode code={round?.code} />
      {showsSettings && (
        <SettingsDialog
          key={name}
          settings={taught === undefined ? settings : taughtSettings(progress)}
          onRun={restart}
          onClose={() => setShowsSettings(false)}
        />
      )}
    </section>
  )
}

function RecordingLabel({ lesson }: { readonly lesson: string }): JSX.Element {
  return (
    <p class="recorded muted">
      <Badge>Recording</Badge> This lesson needs Node, so the page plays a recorded run.{' '}
      <code>kafkette demo {lesson}</code> runs it live.
    </p>
  )
}

function Step({ progress, commands, pause }: LessonPanelProps): JSX.Element {
  const { step, phase, round, prediction, result, error } = progress
  const terms = newTerms(stepOf(progress))
  const status = <Status progress={progress} pause={pause} />

  return (
    <div class="step" aria-live="polite">
      {phase === 'preparing' && status}
      {round !== null && (phase === 'predicting' || phase === 'acting') && (
        <Question
          key={step}
          round={round}
          terms={terms}
          prediction={prediction}
          status={status}
          onPredict={(choice) => commands.predict(choice)}
        />
      )}
      {round !== null && result !== null && (
        <Result round={round} terms={terms} prediction={prediction} result={result} />
      )}
      <Problem error={error} />
    </div>
  )
}

function Status({ progress, pause }: Pick<LessonPanelProps, 'progress' | 'pause'>): JSX.Element {
  if (pause !== undefined) {
    return (
      <>
        {pause.incident !== undefined && <p class="callout bad">{pause.incident}</p>}
        <LessonButton isPrimary onPress={pause.onContinue}>
          Continue
        </LessonButton>
      </>
    )
  }

  // The lesson API's descriptions of its waits may use terms that the student has not learned yet.
  const { waitingFor } = progress
  const isClear =
    waitingFor !== null && findUntaughtTerms(waitingFor, stepOf(progress)).length === 0

  return <p class="lesson-status">{isClear ? `Waiting for ${waitingFor}` : 'Running'}…</p>
}

/** The primary action after a result or a failure. */
function NextButton({ course, progress, commands, sandboxUrl }: LessonPanelProps): JSX.Element {
  const { lesson, phase, round, settings } = progress
  const run = useAction()
  const offer = (label: string, command: () => Promise<unknown>): JSX.Element => (
    <LessonButton isPrimary onPress={() => run(command)}>
      {label}
    </LessonButton>
  )

  if (phase === 'failed')
    return offer('Restart', () => commands.start(lesson, changedSettings(settings)))
  if (round?.number !== round?.count) return offer('Continue', () => commands.nextRound())

  const next = course.lessons[course.lessons.findIndex(({ name }) => name === lesson) + 1]
  if (next !== undefined)
    return offer(`Next lesson: ${next.title}`, () => commands.start(next.name, {}))

  return (
    <a class="button primary" href={sandboxUrl}>
      Continue in the sandbox
    </a>
  )
}

function openView({ round, phase }: LessonProgress): void {
  if (round === null || phase === 'failed') return

  const { view, resultView = view } = round
  const [name, id] = phase === 'observed' ? resultView : view
  const hash = linkTo(name, id)
  if (location.hash !== hash) location.replace(hash)
}

function LessonMenu({ progress, onRestart, onSettings }: LessonMenuProps): JSX.Element {
  const [showsGlossary, setShowsGlossary] = useState(false)

  return (
    <>
      <Menu label="Lesson options" icon="down" isIconOnly>
        {progress.settings.length > 0 && <button onClick={onSettings}>Settings</button>}
        <button onClick={() => setShowsGlossary(true)}>Glossary</button>
        <button onClick={onRestart}>Restart the lesson</button>
      </Menu>
      {showsGlossary && (
        <Dialog title="Glossary" onClose={() => setShowsGlossary(false)}>
          <TermList
            terms={taughtTerms(stepOf(progress)).toSorted((a, b) => a.name.localeCompare(b.name))}
          />
        </Dialog>
      )}
    </>
  )
}
