import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Checkbox, Form, TextField, type FormValues } from '../../components/fields.tsx'
import { request, type Call } from '../../state/requests.ts'
import { inputOf, SchemaPicker } from './schema-picker.tsx'

interface ProduceFormProps {
  readonly topic: string
  /** The registry's subjects. */
  readonly subjects: readonly string[]
  readonly onProduced: () => void
}

export function ProduceForm({ topic, subjects, onProduced }: ProduceFormProps): JSX.Element {
  const [result, setResult] = useState('')
  const produce = async (values: FormValues): Promise<void> => {
    setResult('')
    const call = produceCall(topic, values)
    const [written] = await request<readonly { partition: number; offset: number }[]>(call)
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
        <TextField label="Headers" name="headers" placeholder="name=value, …" />
        <TextField label="Partition" name="partition" type="number" placeholder="by key" />
        <Checkbox label="Tombstone" name="tombstone" />
        <button>Produce</button>
        {subjects.length > 0 && (
          <>
            <SchemaPicker topic={topic} part="key" subjects={subjects} />
            <SchemaPicker topic={topic} part="value" subjects={subjects} />
          </>
        )}
      </Form>
    </section>
  )
}

function produceCall(topic: string, values: FormValues): Call {
  const partition = values('partition') || undefined
  const [hasKey, hasValue] = [values('key') !== '', values('tombstone') === '']
  const headers = parseHeaders(values('headers'))
  if (values('key.subject') === '' && values('value.subject') === '') {
    const key = hasKey ? values('key') : undefined
    const records = [{ key, value: hasValue ? values('value') : null, partition, headers }]
    const path = `control/topics/${encodeURIComponent(topic)}/records`
    return { method: 'POST', path, body: { records } }
  }
  if (headers !== undefined)
    throw new Error('This form cannot add headers to a record with a schema.')
  const key = hasKey ? inputOf(values, 'key') : undefined
  const value = hasValue ? inputOf(values, 'value') : undefined
  return { method: 'POST', path: 'api/records', body: { topic, partition, key, value } }
}

function parseHeaders(text: string): Readonly<Record<string, string>> | undefined {
  if (text.trim() === '') return undefined
  const headers = new Map<string, string>()
  for (const pair of text.split(',')) {
    const [, name = '', value = ''] = /^([^=]*)=(.*)$/.exec(pair)?.map((part) => part.trim()) ?? []
    if (name === '' || headers.has(name)) {
      throw new Error('Write headers as name=value, separated by commas, and use each name once.')
    }
    headers.set(name, value)
  }
  return Object.fromEntries(headers)
}
