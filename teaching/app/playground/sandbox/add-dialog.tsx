import type { JSX } from 'preact'
import { SANDBOX_LIMITS, type GroupProtocol, type SandboxAction } from '../../../model/sandbox.ts'
import {
  Dialog,
  Form,
  SelectField,
  TextField,
  type FormValues,
} from '../../../../dashboard/app/index.ts'
import { useSandbox } from './sandbox-context.tsx'
import { PROTOCOL_NAMES } from './settings.ts'

const NAME = {
  maxLength: SANDBOX_LIMITS.nameLength,
  pattern: String.raw`[a-zA-Z0-9][\w.\-]*`,
  title: 'Start with a letter or a digit, and use only letters, digits, ".", "_" and "-".',
}

/** A kind of item that the viewer can add with a form. */
export interface Addition {
  readonly title: string
  readonly kind: SandboxAction['kind']
  readonly Fields: () => JSX.Element
  readonly toAction: (values: FormValues) => SandboxAction
}

export const ADDITIONS: readonly Addition[] = [
  {
    title: 'Add a producer',
    kind: 'add-producer',
    Fields: TopicField,
    toAction: (values) => ({ kind: 'add-producer', topic: values('topic') }),
  },
  {
    title: 'Add a consumer',
    kind: 'add-consumer',
    Fields: () => (
      <>
        <TopicField />
        <TextField label="group.id" name="group" initial="billing" isRequired limits={NAME} />
        <SelectField label="Protocol" name="protocol" choices={Object.entries(PROTOCOL_NAMES)} />
      </>
    ),
    toAction: (values) => ({
      kind: 'add-consumer',
      topic: values('topic'),
      group: values('group'),
      protocol: values('protocol') as GroupProtocol,
    }),
  },
  {
    title: 'Add a topic',
    kind: 'add-topic',
    Fields: () => (
      <>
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
      </>
    ),
    toAction: (values) => ({
      kind: 'add-topic',
      topic: values('topic'),
      partitions: Number(values('partitions')),
      replicas: Number(values('replicas')),
    }),
  },
  {
    title: 'Add a connector',
    kind: 'add-source',
    Fields: () => (
      <>
        <SelectField label="Type" name="type" choices={['source', 'sink']} />
        <TopicField />
      </>
    ),
    toAction: (values) => ({
      kind: values('type') === 'sink' ? 'add-sink' : 'add-source',
      topic: values('topic'),
    }),
  },
]

interface AddDialogProps {
  readonly addition: Addition
  readonly onClose: () => void
}

export function AddDialog({ addition, onClose }: AddDialogProps): JSX.Element {
  const { title, Fields, toAction } = addition
  const { act } = useSandbox()

  return (
    <Dialog title={title} onClose={onClose}>
      <Form label={title} onSubmit={(values) => act(toAction(values)).then(onClose)}>
        <Fields />
        <div class="buttons">
          <button class="primary">Add</button>
        </div>
      </Form>
    </Dialog>
  )
}

function TopicField(): JSX.Element {
  const { topics } = useSandbox().state
  return <SelectField label="Topic" name="topic" choices={topics.map(({ name }) => name)} />
}

function upTo(last: number): readonly string[] {
  return Array.from({ length: last }, (_, index) => String(index + 1))
}
