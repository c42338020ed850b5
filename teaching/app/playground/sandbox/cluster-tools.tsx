import type { JSX } from 'preact'
import { useContext, useState } from 'preact/hooks'
import {
  SANDBOX_LIMITS,
  TOPIC_SETTINGS,
  type SandboxAction,
  type SandboxState,
  type SandboxTopic,
} from '../../../model/sandbox.ts'
import {
  ControlsContext,
  Dialog,
  Form,
  formatCount,
  Menu,
  messageOf,
  SelectField,
  SettingRows,
  StateBadge,
  TargetControls,
  titleOf,
  type PictureTarget,
} from '../../../../dashboard/app/index.ts'
import { AddDialog, ADDITIONS, type Addition } from './add-dialog.tsx'
import { ActButton, SandboxContext, useSandbox } from './sandbox-context.tsx'
import { listSettings } from './settings.ts'

const FAULT_TITLE = 'Inject a fault'

/** The actions that do not belong to a node or client in the picture. */
export function ClusterTools(): JSX.Element {
  const { allows } = useSandbox()
  const [dialog, setDialog] = useState<Addition | 'topics' | 'machines' | 'fault' | null>(null)
  const close = (): void => setDialog((current) => (current === dialog ? null : current))

  return (
    <>
      <button type="button" onClick={() => setDialog('topics')}>
        Topics
      </button>
      <Menu label="Edit">
        {ADDITIONS.filter(({ kind }) => allows(kind)).map((addition) => (
          <button key={addition.kind} type="button" onClick={() => setDialog(addition)}>
            {addition.title}
          </button>
        ))}
        <ActButton action={{ kind: 'add-broker' }}>Add a broker</ActButton>
        <ActButton action={{ kind: 'add-worker' }}>Add a Connect worker</ActButton>
        <ActButton action={{ kind: 'elect-preferred' }}>Elect preferred leaders</ActButton>
        {allows('inject') && (
          <button type="button" onClick={() => setDialog('fault')}>
            {FAULT_TITLE}
          </button>
        )}
        <ActButton action={{ kind: 'repair' }}>Repair everything</ActButton>
        <button type="button" onClick={() => setDialog('machines')}>
          Machines and connectors
        </button>
      </Menu>
      {dialog === 'topics' && <TopicsDialog onClose={close} />}
      {dialog === 'fault' && <FaultDialog onClose={close} />}
      {dialog === 'machines' && <MachinesDialog onClose={close} />}
      {dialog !== null && typeof dialog === 'object' && (
        <AddDialog addition={dialog} onClose={close} />
      )}
    </>
  )
}

export function Notice({ notice }: Pick<SandboxState, 'notice'>): JSX.Element {
  return (
    <div role="status">
      {notice !== null && <p class={notice.isError ? 'callout bad' : 'callout'}>{notice.text}</p>}
    </div>
  )
}

function TopicsDialog({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const { state, act } = useSandbox()
  const [rejection, setRejection] = useState<SandboxState['notice']>(null)

  // The dialog would cover the page's own message.
  const attempt = (action: SandboxAction): void => {
    setRejection(null)
    act(action).catch((error: unknown) => setRejection({ text: messageOf(error), isError: true }))
  }

  return (
    <Dialog title="Topics" onClose={onClose}>
      <SandboxContext.Provider value={{ state, act, attempt }}>
        {state.topics.map((topic) => (
          <Topic key={topic.name} topic={topic} />
        ))}
      </SandboxContext.Provider>
      <Notice notice={rejection ?? state.notice} />
    </Dialog>
  )
}

function Topic(props: { readonly topic: SandboxTopic }): JSX.Element {
  const { name: topic, partitions, replicas, settings } = props.topic
  const { attempt } = useSandbox()

  return (
    <div class="sandbox-topic">
      <p>
        <strong>{topic}</strong>{' '}
        <span class="muted">
          {formatCount(partitions, 'partition')}, replication factor {replicas}
        </span>
      </p>
      <SettingRows
        owner={topic}
        settings={listSettings(TOPIC_SETTINGS, settings)}
        onChange={(name, value) => attempt({ kind: 'set-topic', target: topic, name, value })}
      />
      <div class="buttons">
        <ActButton
          action={{ kind: 'add-partitions', topic, partitions: partitions + 1 }}
          of={topic}
          isDisabled={partitions >= SANDBOX_LIMITS.partitions}
        >
          Add a partition
        </ActButton>
        <ActButton action={{ kind: 'reassign', topic }} of={topic}>
          Reassign replicas
        </ActButton>
      </div>
    </div>
  )
}

/** Reaches the machines that the picture omits, and works in the other views. */
function MachinesDialog({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const { connectors } = useSandbox().state
  const machines = useContext(ControlsContext)?.actions.machines ?? []

  return (
    <Dialog title="Machines and connectors" onClose={onClose}>
      <ul class="machines">
        {machines.map((machine) => {
          const { endpoint: id } = machine
          const target: PictureTarget =
            typeof id === 'number' ? { kind: 'node', id } : { kind: 'client', id }

          return (
            <li key={machine.name}>
              <span>
                {titleOf(machine)} <StateBadge state={machine.process} />
              </span>
              <TargetControls target={target} />
            </li>
          )
        })}
        {connectors.map(({ name, type, topic }) => (
          <li key={name}>
            <span>
              {name}{' '}
              <span class="muted">
                {type === 'source' ? `writes two records per second to ${topic}` : `reads ${topic}`}
              </span>
            </span>
            <ActButton action={{ kind: 'remove', target: name }} of={name}>
              Remove
            </ActButton>
          </li>
        ))}
      </ul>
    </Dialog>
  )
}

function FaultDialog({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const { state, act } = useSandbox()
  const { faults, nodes, clients, topics } = state
  const [name, setName] = useState(faults[0]?.name ?? '')

  const { effect, targets = 'cluster' } = faults.find((each) => each.name === name) ?? {}
  const choices = { node: nodes, client: clients, machine: [...nodes, ...clients], topic: topics }
  const inject = (target: string): Promise<void> =>
    act({ kind: 'inject', name, target }).then(onClose)

  return (
    <Dialog title={FAULT_TITLE} onClose={onClose}>
      <Form
        label={FAULT_TITLE}
        onSubmit={(values) => inject(targets === 'cluster' ? 'all' : values('target'))}
      >
        <SelectField
          label="Fault"
          name="name"
          choices={faults.map((each) => each.name)}
          onChange={setName}
        />
        {targets !== 'cluster' && (
          <SelectField
            key={targets}
            label="Target"
            name="target"
            choices={choices[targets].map((each) => each.name)}
          />
        )}
        <p class="muted">{effect} To end a fault, choose Repair everything.</p>
        <div class="buttons">
          <button class="primary">Inject</button>
        </div>
      </Form>
    </Dialog>
  )
}
