import type { JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import type { Frame } from '../../../../fixture/observer/model/frame.ts'
import type { SandboxState } from '../../../../fixture/observer/model/sandbox.ts'
import { SandboxContext, type Sandbox } from './controls.tsx'
import { Brokers, Connect, Consumers, Producers, ScenarioClients, Topics } from './sections.tsx'
import { ChallengeGoal, ChallengeHelp, Counter } from './summary.tsx'

const SHOWN_PARTITIONS = 3

export interface SandboxPanelProps extends Sandbox {
  readonly frame: Frame
}

/** The controls of a sandbox, a challenge or a scenario. The caller reports a rejected action. */
export function SandboxPanel({ state, frame, act }: SandboxPanelProps): JSX.Element {
  const leads = useMemo(() => leadsOf(frame, state), [frame.partitions, state])
  // Frames arrive far more often than the state changes.
  return useMemo(
    () => (
      <SandboxContext.Provider value={{ state, act }}>
        <Panel state={state} leads={leads} />
      </SandboxContext.Provider>
    ),
    [state, act, JSON.stringify(leads)],
  )
}

interface PanelProps {
  readonly state: SandboxState
  readonly leads: Readonly<Record<number, string>>
}

function Panel({ state, leads }: PanelProps): JSX.Element {
  const { challenge, notice, allowed, clients } = state
  const [chosen, choose] = useState('Brokers')
  const sections = new Map([
    ['Brokers', <Brokers leads={leads} />],
    ['Topics', <Topics />],
    ['Producers', <Producers />],
    ['Consumers', <Consumers />],
  ])
  if (allowed?.includes('add-source') ?? true) sections.set('Connect', <Connect />)
  if (clients.some(({ role }) => role === 'other')) sections.set('Scenario', <ScenarioClients />)
  const current = sections.has(chosen) ? chosen : 'Brokers'
  return (
    <section class="sandbox" aria-labelledby="sandbox-title">
      <div class="sandbox-summary">
        <h2 id="sandbox-title">{challenge?.title ?? 'Sandbox'}</h2>
        {challenge !== undefined && <ChallengeGoal challenge={challenge} />}
        <Counter state={state} />
      </div>
      <div class="sandbox-controls">
        {challenge !== undefined && <ChallengeHelp key={challenge.title} challenge={challenge} />}
        <div class="sandbox-tabs" role="group" aria-label="Controls">
          {[...sections.keys()].map((name) => (
            <button key={name} aria-pressed={name === current} onClick={() => choose(name)}>
              {name}
            </button>
          ))}
        </div>
        {sections.get(current)}
        <p role="status" class={notice?.isError === true ? 'problem' : 'muted'}>
          {notice?.text}
        </p>
      </div>
    </section>
  )
}

/** The first partitions of the listed topics that each broker leads. */
function leadsOf({ partitions }: Frame, { topics }: SandboxState): PanelProps['leads'] {
  const listed = partitions.filter(({ topic }) => topics.some(({ name }) => name === topic))
  const leads = [...Map.groupBy(listed, ({ leader }) => leader)].map(([leader, led]) => {
    const names = led.slice(0, SHOWN_PARTITIONS).map(({ id }) => id)
    const more = led.length > names.length ? ` and ${led.length - names.length} more` : ''
    return [leader, names.join(', ') + more] as const
  })
  return Object.fromEntries(leads)
}
