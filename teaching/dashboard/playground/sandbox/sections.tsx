// The panel's sections, of which one is shown at a time.
import type { JSX } from 'preact'
import {
  CONSUMER_SETTINGS,
  PRODUCER_SETTINGS,
  SANDBOX_LIMITS,
  TOPIC_SETTINGS,
  type GroupProtocol,
  type SandboxClient,
} from '../../../../fixture/observer/model/sandbox.ts'
import { SelectField, TextField } from '../../components/fields.tsx'
import { formatCount } from '../../format.ts'
import { ActButton, ActForm, Settings, useSandbox } from './controls.tsx'
import { MachineCard } from './machine-card.tsx'

const PROTOCOLS: Readonly<Record<GroupProtocol, string>> = {
  classic: 'group.protocol=classic',
  consumer: 'group.protocol=consumer',
  share: 'share group',
}
const TEXT = { maxLength: SANDBOX_LIMITS.textLength }
const NAME = {
  maxLength: SANDBOX_LIMITS.nameLength,
  pattern: String.raw`[a-zA-Z0-9][\w.\-]*`,
  title: 'Start with a letter or a digit, and use only letters, digits, ".", "_" and "-".',
}
const COMMITS = {
  auto: 'enable.auto.commit=true: a poll commits every 5 s.',
  before: 'enable.auto.commit=false: it commits before processing.',
  after: 'enable.auto.commit=false: it commits after processing.',
  none: 'enable.auto.commit=false: it never commits.',
}

/** `leads` has the partitions that each broker leads. */
export function Brokers({
  leads,
}: {
  readonly leads: Readonly<Record<number, string>>
}): JSX.Element {
  const { nodes } = useSandbox().state
  return (
    <>
      <ul>
        {nodes.map((node) => {
          const { id, isBroker, isController } = node
          const roles = [
            isBroker && isController && 'also a controller',
            isBroker && `leads ${leads[id] ?? 'no partition'}`,
          ]
          return <MachineCard key={id} machine={node} detail={roles.filter(Boolean).join(', ')} />
        })}
      </ul>
      <div class="buttons">
        <ActButton action={{ kind: 'add-broker' }}>Add a broker</ActButton>
        <ActButton action={{ kind: 'repair' }}>Repair everything</ActButton>
      </div>
    </>
  )
}

export function Topics(): JSX.Element {
  const { topics } = useSandbox().state
  return (
    <>
      <ul>
        {topics.map(({ name: topic, partitions, replicas, settings }) => (
          <li key={topic} class="sandbox-card">
            <p>
              <strong>{topic}</strong>{' '}
              <span class="muted">
                {formatCount(partitions, 'partition')}, replication factor {replicas}
              </span>
            </p>
            <Settings kind="set-topic" target={topic} choices={TOPIC_SETTINGS} values={settings} />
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
          </li>
        ))}
      </ul>
      <ActForm
        label="Add a topic"
        verb="Add"
        kind="add-topic"
        action={(values) => ({
          kind: 'add-topic',
          topic: values('topic'),
          partitions: Number(values('partitions')),
          replicas: Number(values('replicas')),
        })}
      >
        <TextField label="Name" name="topic" initial="payments" isRequired limits={NAME} />
        <SelectField
          label="Partitions"
          name="partitions"
          choices={upTo(SANDBOX_LIMITS.partitions)}
        />
        <SelectField
          label="Replication factor"
          name="replicas"
          initial="3"
          choices={upTo(SANDBOX_LIMITS.brokers)}
        />
      </ActForm>
      <div class="buttons">
        <ActButton action={{ kind: 'elect-preferred' }}>Elect preferred leaders</ActButton>
      </div>
    </>
  )
}

export function Producers(): JSX.Element {
  return (
    <>
      <ul>
        {useClients('producer').map((client) => (
          <MachineCard key={client.name} machine={client} detail={`writes to ${client.topic}`}>
            <Settings
              kind="set"
              target={client.name}
              choices={PRODUCER_SETTINGS}
              values={client.settings}
            />
            <ActForm
              label="Send one record"
              of={client.name}
              verb="Send"
              kind="send"
              action={(values) => ({
                kind: 'send',
                target: client.name,
                key: values('key') === '' ? null : values('key'),
                value: values('value'),
              })}
            >
              <TextField label="Key" name="key" placeholder="null" limits={TEXT} />
              <TextField label="Value" name="value" initial="hello" limits={TEXT} />
            </ActForm>
          </MachineCard>
        ))}
      </ul>
      <ActForm
        label="Add a producer"
        verb="Add"
        kind="add-producer"
        action={(values) => ({ kind: 'add-producer', topic: values('topic') })}
      >
        <TopicField />
      </ActForm>
    </>
  )
}

export function Consumers(): JSX.Element {
  return (
    <>
      <ul>
        {useClients('consumer').map((client) => {
          const { name, topic, group, protocol, settings } = client
          const isShare = protocol === 'share'
          const values = isShare ? { processing: settings.processing } : settings
          const detail = `reads ${topic} in ${group}, ${PROTOCOLS[protocol]}`
          return (
            <MachineCard key={name} machine={client} detail={detail}>
              <Settings kind="set" target={name} choices={CONSUMER_SETTINGS} values={values} />
              {!isShare && <p class="muted">{COMMITS[settings.commit]}</p>}
            </MachineCard>
          )
        })}
      </ul>
      <ActForm
        label="Add a consumer"
        verb="Add"
        kind="add-consumer"
        action={(values) => ({
          kind: 'add-consumer',
          topic: values('topic'),
          group: values('group'),
          protocol: values('protocol') as GroupProtocol,
        })}
      >
        <TopicField />
        <TextField label="group.id" name="group" initial="billing" isRequired limits={NAME} />
        <SelectField label="Protocol" name="protocol" choices={Object.entries(PROTOCOLS)} />
      </ActForm>
    </>
  )
}

export function Connect(): JSX.Element {
  const { connectors } = useSandbox().state
  return (
    <>
      <ul>
        {connectors.map(({ name, type, topic, error }) => (
          <li key={name} class="sandbox-card">
            <div class="card-head">
              <strong>{name}</strong>
              <ActButton action={{ kind: 'remove', target: name }} of={name}>
                Remove
              </ActButton>
            </div>
            <p class="muted">
              {type === 'source' ? `writes two records per second to ${topic}` : `reads ${topic}`}
            </p>
            {error !== null && <p class="problem">{error}</p>}
          </li>
        ))}
        {useClients('worker').map((client) => (
          <MachineCard key={client.name} machine={client} detail="Connect worker" />
        ))}
      </ul>
      <ActForm
        label="Add a connector"
        verb="Add"
        kind="add-source"
        action={(values) => ({
          kind: values('type') === 'sink' ? 'add-sink' : 'add-source',
          topic: values('topic'),
        })}
      >
        <SelectField label="Type" name="type" choices={['source', 'sink']} />
        <TopicField />
      </ActForm>
      <div class="buttons">
        <ActButton action={{ kind: 'add-worker' }}>Add a worker</ActButton>
      </div>
    </>
  )
}

export function ScenarioClients(): JSX.Element {
  return (
    <ul>
      {useClients('other').map((client) => (
        <MachineCard key={client.name} machine={client} detail="" />
      ))}
    </ul>
  )
}

function TopicField(): JSX.Element {
  const { topics } = useSandbox().state
  return <SelectField label="Topic" name="topic" choices={topics.map(({ name }) => name)} />
}

function useClients<Role extends SandboxClient['role']>(
  role: Role,
): readonly (SandboxClient & { readonly role: Role })[] {
  const { clients } = useSandbox().state
  return clients.filter((client): client is SandboxClient & { role: Role } => client.role === role)
}

function upTo(last: number): readonly string[] {
  return Array.from({ length: last }, (_, index) => String(index + 1))
}
