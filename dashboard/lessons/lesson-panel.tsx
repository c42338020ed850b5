import type { JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { LessonProgress, LessonState } from '../../observer/model/lesson-state.ts'
import { Problem } from '../components/problem.tsx'
import { linkTo } from '../state/location.ts'
import { LessonButton } from './lesson-button.tsx'
import { Question, Result } from './lesson-round.tsx'
import { Badge } from '../components/badge.tsx'
import { request, useAction, usePolling } from '../state/requests.ts'

const POLL_MS = 250

export type SendCommand = (command: 'start' | 'predict' | 'advance', body: object) => Promise<void>

interface Lessons {
  /** Null until the server has responded. */
  readonly state: LessonState | null
  readonly error: string | null
  readonly send: SendCommand
}

interface LessonListProps {
  readonly state: LessonState
  readonly onStart: (name: string) => unknown
}

export function LessonPanel(): JSX.Element {
  const { state, error, send } = useLessons()
  const [showsList, setShowsList] = useState(false)
  const heading = useRef<HTMLHeadingElement>(null)
  const current = state?.current ?? null
  const lessons = state?.lessons ?? []
  const index = lessons.findIndex(({ name }) => name === current?.lesson)
  const shown = showsList ? null : current
  const start = async (name: string): Promise<void> => {
    await send('start', { name })
    setShowsList(false)
  }
  useEffect(() => openView(current), [current?.step, current?.phase])
  useEffect(() => {
    // Each step removes the button that led to it. The focus stays put if it is anywhere else.
    if (document.activeElement === document.body) heading.current?.focus({ preventScroll: true })
    heading.current?.closest('.lessons')?.scrollTo(0, 0)
  }, [shown?.step, shown?.phase])
  const next = lessons[index + 1]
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
      {state !== null && shown === null && <LessonList state={state} onStart={start} />}
      {shown !== null && (
        <>
          <Step progress={shown} send={send} />
          <div class="buttons">
            {shown.phase === 'observed' && !isLastRound(shown) && (
              <LessonButton isPrimary onPress={() => send('advance', { step: shown.step })}>
                Continue
              </LessonButton>
            )}
            {shown.phase === 'observed' && isLastRound(shown) && next !== undefined && (
              <LessonButton isPrimary onPress={() => start(next.name)}>
                Next lesson
              </LessonButton>
            )}
            <LessonButton isPrimary={shown.phase === 'failed'} onPress={() => start(shown.lesson)}>
              Restart
            </LessonButton>
            <LessonButton onPress={() => setShowsList(true)}>All lessons</LessonButton>
          </div>
        </>
      )}
    </section>
  )
}

interface StepProps {
  readonly progress: LessonProgress
  readonly send: SendCommand
}

function Step({ progress, send }: StepProps): JSX.Element {
  const { step, phase, round, prediction, waitingFor, result, error } = progress
  const onPredict = (choice: string): Promise<void> => send('predict', { step, prediction: choice })
  return (
    <div class="step" aria-live="polite">
      {round !== null && (phase === 'predicting' || phase === 'acting') && (
        <Question key={step} round={round} prediction={prediction} onPredict={onPredict} />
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

function isLastRound({ round }: LessonProgress): boolean {
  return round?.number === round?.count
}

function openView(progress: LessonProgress | null): void {
  if (progress === null || progress.round === null || progress.phase === 'failed') return
  const { view, resultView = view } = progress.round
  const [name, id] = progress.phase === 'observed' ? resultView : view
  const hash = linkTo(name, id)
  if (location.hash !== hash) location.replace(hash)
}

function LessonList({ state, onStart }: LessonListProps): JSX.Element {
  return (
    <>
      <p>
        Predict what this live cluster will do, then watch it. You can break the cluster at any
        time; starting a lesson resets it.
      </p>
      <ol class="lesson-list">
        {state.lessons.map(({ name, title, summary }) => (
          <li key={name}>
            <LessonButton onPress={() => onStart(name)}>
              <span class="heading">
                {title} {state.completed.includes(name) && <Badge tone="good">✓ Done</Badge>}
              </span>
              <small class="muted">{summary}</small>
            </LessonButton>
          </li>
        ))}
      </ol>
    </>
  )
}

/** The server holds the progress, so that it survives a reload and all tabs share it. */
function useLessons(): Lessons {
  const { value: polled, error } = usePolling<LessonState>('api/lessons', POLL_MS)
  const [response, setResponse] = useState<LessonState | null>(null)
  const run = useAction()
  // A server that was restarted on the same port counts its revisions from 0 again.
  useEffect(() => setResponse(null), [error])
  const send: SendCommand = (command, body) =>
    run(async () =>
      setResponse(await request({ method: 'POST', path: `api/lessons/${command}`, body })),
    )
  const isAhead = response !== null && response.revision > (polled?.revision ?? -1)
  return { state: isAhead ? response : polled, error, send }
}
