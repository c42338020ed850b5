import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Dialog, Form, SelectField } from '../../../../dashboard/app/index.ts'
import { useSandbox } from './sandbox-context.tsx'

export const FAULT_TITLE = 'Inject a fault'

export function FaultDialog({ onClose }: { readonly onClose: () => void }): JSX.Element {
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
