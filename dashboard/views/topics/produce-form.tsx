import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Checkbox, Form, TextField, type FormValues } from '../../components/fields.tsx'
import { request } from '../../state/requests.ts'

interface ProduceFormProps {
  readonly topic: string
  readonly onProduced: () => void
}

export function ProduceForm({ topic, onProduced }: ProduceFormProps): JSX.Element {
  const [result, setResult] = useState('')
  const produce = async (values: FormValues): Promise<void> => {
    setResult('')
    const record = {
      key: values('key') || undefined,
      value: values('tombstone') === '' ? values('value') : null,
      partition: values('partition') || undefined,
    }
    const [written] = await request<readonly { partition: number; offset: number }[]>({
      method: 'POST',
      path: `control/topics/${encodeURIComponent(topic)}/records`,
      body: { records: [record] },
    })
    setResult(`Written to partition ${written?.partition} at offset ${written?.offset}.`)
    onProduced()
  }
  return (
    <section aria-labelledby="produce-title">
      <div class="heading">
        <h3 id="produce-title">Produce a record</h3>
        <span role="status">{result}</span>
      </div>
      <Form label="New record" onSubmit={produce}>
        <TextField label="Key" name="key" placeholder="none" />
        <TextField label="Value" name="value" type="textarea" />
        <TextField label="Partition" name="partition" type="number" placeholder="by key" />
        <Checkbox label="Tombstone" name="tombstone" />
        <button>Produce</button>
      </Form>
    </section>
  )
}
