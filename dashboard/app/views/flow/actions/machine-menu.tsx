import type { JSX } from 'preact'
import { useRef, useState } from 'preact/hooks'
import type { MessageEndpoint } from '../../../../../failures/history/traffic.ts'
import { Dialog } from '../../../components/dialog.tsx'
import { Form, SelectField, TextField, type FormValues } from '../../../components/fields.tsx'
import { Icon } from '../../../components/icon.tsx'
import { messageOf } from '../../../format.ts'
import {
  cutsBetween,
  isClient,
  listPeers,
  titleOf,
  type Machine,
  type Peers,
  type PictureActions,
  type RecordSender,
} from './picture-actions.ts'
import { SettingRows } from './setting-rows.tsx'
import { VERBS } from './verbs.ts'

const GROUP_NAMES = {
  all: 'everything',
  brokers: 'all brokers',
  controllers: 'all controllers',
  clients: 'all clients',
} as const

interface SectionProps {
  readonly actions: PictureActions
  readonly machine: Machine
  readonly run: (action: () => Promise<unknown>) => Promise<void>
}

interface MachineMenuProps extends Omit<SectionProps, 'machine'> {
  readonly endpoint: MessageEndpoint
  readonly anchor: DOMRect
  readonly onClose: () => void
}

/** Injecting a fault or sending a record closes the menu, to reveal the effect. A setting does not. */
export function MachineMenu({
  actions,
  run,
  endpoint,
  anchor,
  onClose,
}: MachineMenuProps): JSX.Element | null {
  const [error, setError] = useState<string | null>(null)

  // An idle client disappears from a live frame, which must not discard a half-typed record.
  const known = useRef<Machine | undefined>(undefined)
  known.current = actions.machines.find((each) => each.endpoint === endpoint) ?? known.current
  const machine = known.current
  if (machine === undefined) return null

  const { name, process, detail, sender, settings } = machine
  const title = process === 'running' ? titleOf(machine) : `${titleOf(machine)} (${process})`
  const problem = error ?? actions.lock ?? machine.error ?? null

  const set = (setting: string, value: string): void => {
    setError(null)
    actions.set?.(machine, setting, value).catch((failure: unknown) => setError(messageOf(failure)))
  }

  return (
    <div class="machine-menu" style={{ '--x': `${anchor.left}px`, '--y': `${anchor.bottom}px` }}>
      <Dialog title={title} onClose={onClose}>
        {detail !== undefined && <p class="muted">{detail}</p>}
        <fieldset disabled={actions.lock !== null}>
          {sender !== undefined && (
            <SendForm actions={actions} machine={machine} sender={sender} onSent={onClose} />
          )}
          {settings !== undefined && (
            <SettingRows owner={name} settings={settings} onChange={set} />
          )}
          {machine.verbs.length > 0 && <Verbs actions={actions} machine={machine} run={run} />}
          {actions.canCut && <Links actions={actions} machine={machine} run={run} />}
        </fieldset>
        {problem !== null && (
          <p class="callout warn" role="status">
            {problem}
          </p>
        )}
      </Dialog>
    </div>
  )
}

interface SendFormProps extends Omit<SectionProps, 'run'> {
  readonly sender: RecordSender
  readonly onSent: () => void
}

function SendForm({ actions, machine, sender, onSent }: SendFormProps): JSX.Element {
  const { topics, usesPageClient, maxLength = Infinity } = sender

  const send = async (values: FormValues): Promise<void> => {
    // The browser's own limit would truncate pasted text without a message.
    for (const part of ['key', 'value']) {
      const { length } = values(part)
      if (length > maxLength)
        throw new Error(`The ${part} has ${length} characters; the limit is ${maxLength}.`)
    }

    const topic = values('topic') || (topics[0] ?? '')
    await actions.send(machine, { topic, key: values('key') || null, value: values('value') })
    onSent()
  }

  return (
    <Form label="Send a record" onSubmit={send}>
      {usesPageClient === true && (
        <>
          <small class="muted">
            The dashboard writes this record as plain text with its own client, so the settings and
            cuts of {machine.name} do not apply.
          </small>
          <SelectField label="Topic" name="topic" choices={topics} />
        </>
      )}
      <TextField label="Key" name="key" placeholder="none" />
      <TextField label="Value" name="value" initial="hello" />
      <button class="primary">Send</button>
    </Form>
  )
}

function Verbs({ actions, machine, run }: SectionProps): JSX.Element {
  const verbs = machine.verbs.filter(
    (verb) => VERBS[verb].states?.includes(machine.process) ?? true,
  )

  return (
    <div class="verbs">
      {verbs.map((verb) => (
        <button
          key={verb}
          type="button"
          class="quiet closes"
          onClick={() => void run(() => actions.operate(machine, verb))}
        >
          {VERBS[verb].label} <small class="muted">{VERBS[verb].effect}</small>
        </button>
      ))}
    </div>
  )
}

/** Offers every link of the machine, because the picture draws only those in use. */
function Links({ actions, machine, run }: SectionProps): JSX.Element {
  const membersOf = (peers: Peers): readonly Machine[] =>
    listPeers(actions.machines, machine, peers)
  const isCut = (peer: Machine): boolean => cutsBetween(actions.cuts, machine, peer).length > 0

  const all = membersOf('all')
  const groups = (['brokers', 'controllers', 'clients'] as const).filter((group) => {
    const members = membersOf(group)
    if (group === 'clients') return members.length > 0
    if (group === 'controllers' && members.every(({ roles }) => roles.includes('brokers')))
      return false
    return members.length > 1 && members.length < all.length
  })
  // A client's links are in its own menu, because a cluster may have hundreds of clients.
  const choices: readonly Peers[] = ['all', ...groups, ...all.filter((peer) => !isClient(peer))]

  return (
    <div class="peers" role="group" aria-label="Cut off from" hidden={all.length === 0}>
      <b>
        <Icon name="scissors" /> Cut off from
      </b>
      {choices.map((peers) => {
        const label = typeof peers === 'string' ? GROUP_NAMES[peers] : peers.name
        const isPressed = membersOf(peers).every(isCut)
        const toggle = (): Promise<unknown> =>
          isPressed ? actions.heal(machine, peers) : actions.cut(machine, peers)

        return (
          <button
            key={label}
            type="button"
            class="closes"
            aria-pressed={isPressed}
            onClick={() => void run(toggle)}
          >
            {label}
          </button>
        )
      })}
      {all.some(isCut) && (
        <button
          type="button"
          class="closes heals"
          onClick={() => void run(() => actions.heal(machine, 'all'))}
        >
          Heal all links
        </button>
      )}
    </div>
  )
}
