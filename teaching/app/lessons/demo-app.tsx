import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { isTaught, PLAYGROUND_PATH, type Recording } from '../../../dashboard/model/index.ts'
import type { LessonState } from '../../model/lesson-state.ts'
import { SANDBOX_LINK } from '../playground/address-bar.ts'
import {
  ReplayApp,
  request,
  Shell,
  useAction,
  useLocation,
  usePolling,
  type ShellProps,
} from '../../../dashboard/app/index.ts'
import { LESSON_VIEWS } from '../views/lesson-views.ts'
import { CatalogueButton } from './catalogue.tsx'
import { LessonButton } from './lesson-button.tsx'
import { LessonPanel, type LessonCommands } from './lesson-panel.tsx'
import { useCourse, type Course } from './use-course.ts'

const POLL_MS = 250
const GET_REPLAY = { method: 'GET', path: 'api/lessons/replay' } as const
const SANDBOX_URL = `.${PLAYGROUND_PATH}${SANDBOX_LINK}`

interface RoundReplay {
  readonly step: number | undefined
  /** Null if another tab has restarted the lesson. */
  readonly recording: Recording | null
}

interface Lessons {
  /** Null until the server has responded. */
  readonly state: LessonState | null
  readonly error: string | null
  readonly commands: LessonCommands
}

/** The live page of `kafkette demo`, which can switch to a replay of the round's action. */
export function DemoApp(live: ShellProps): JSX.Element {
  const { state, error, commands } = useLessons()
  const course = useCourse(state?.lessons, state)
  const progress = state?.current ?? null

  // Before the first lesson, a link to another view opens the whole dashboard.
  const { view } = useLocation()
  const taught = progress !== null || view === 'flow' || view === '' ? course.taught : undefined

  const [replay, setReplay] = useState<RoundReplay | null>(null)
  const step = progress?.step
  const recording = replay?.step === step && error === null ? replay?.recording : undefined
  const load = async (): Promise<void> => {
    const response = await request<Pick<RoundReplay, 'recording'>>(GET_REPLAY)
    setReplay({ ...response, step })
  }

  const guide = (
    <LessonPanel
      course={course}
      progress={progress}
      commands={commands}
      sandboxUrl={SANDBOX_URL}
      error={error}
    >
      {recording ? (
        <LessonButton onPress={() => setReplay(null)}>Back to live</LessonButton>
      ) : (
        isTaught(course.taught, 'message') && <ReplayButton onPress={load} />
      )}
    </LessonPanel>
  )
  if (recording)
    return <ReplayApp page={{ ...live.page, features: null }} recording={recording} guide={guide} />

  return (
    <Shell
      views={LESSON_VIEWS}
      {...live}
      actions={progress === null ? live.actions : withoutSending(live.actions)}
      taught={taught}
      isBare={progress === null && taught !== undefined}
      tools={<Tools course={course} commands={commands} />}
      guide={state && guide}
    />
  )
}

/** An extra record would change a lesson's answer, and its result would not say so. */
function withoutSending(actions: ShellProps['actions']): ShellProps['actions'] {
  if (actions === undefined) return undefined

  const machines = actions.machines.map((machine) => ({ ...machine, sender: undefined }))
  return { ...actions, machines }
}

interface ToolsProps {
  readonly course: Course
  readonly commands: LessonCommands
}

function Tools({ course, commands }: ToolsProps): JSX.Element {
  const run = useAction()

  return (
    <>
      {course.current !== undefined && (
        <a
          class="button quiet wide-only"
          href={`.${PLAYGROUND_PATH}`}
          target="_blank"
          title="A private cluster in your browser"
        >
          Playground
        </a>
      )}
      <CatalogueButton
        course={course}
        targetOf={(name) => () => run(() => commands.start(name, {}))}
        sandboxUrl={SANDBOX_URL}
      />
    </>
  )
}

function ReplayButton({ onPress }: { readonly onPress: () => Promise<void> }): JSX.Element {
  const run = useAction()
  return <LessonButton onPress={() => run(onPress)}>Step through it</LessonButton>
}

/** The server holds the progress, so that it survives a reload and all tabs share it. */
function useLessons(): Lessons {
  const { value: polled, error } = usePolling<LessonState>('api/lessons', POLL_MS)
  const [response, setResponse] = useState<LessonState | null>(null)
  // A server that was restarted on the same port counts its revisions from 0 again.
  useEffect(() => setResponse(null), [error])
  const isAhead = response !== null && response.revision > (polled?.revision ?? -1)
  const state = isAhead ? response : polled
  const { step, round } = state?.current ?? {}
  const send = async (command: string, body: object): Promise<void> =>
    setResponse(await request({ method: 'POST', path: `api/lessons/${command}`, body }))
  const commands: LessonCommands = {
    start: (name, settings) => send('start', { name, settings }),
    predict: (choice) => send('predict', { step, prediction: round?.choices[choice] }),
    nextRound: () => send('advance', { step }),
  }
  return { state, error, commands }
}
