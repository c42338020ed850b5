import type { JSX } from 'preact'
import type { Features } from '../../model/page-data.ts'
import {
  Form,
  SelectField,
  TextField,
  type Choice,
  type FormValues,
} from '../components/fields.tsx'
import { formatTimestamp } from '../format.ts'
import { useDashboard } from '../state/context.ts'
import { request } from '../state/requests.ts'

const DISCONNECT = 'disconnect'
const DURATIONS: readonly Choice[] = [
  ['10s', '10 seconds'],
  ['1m', '1 minute'],
  ['10m', '10 minutes'],
  ['1h', '1 hour'],
  ['1d', '1 day'],
  ['8d', '8 days'],
]

/** The faults that need arguments. Brokers and workers have their own buttons. */
export function FaultForms({ features }: { readonly features: Features }): JSX.Element {
  const { frame } = useDashboard()
  const brokers = frame.nodes.map(({ id }): Choice => [id, `Broker ${id}`])
  const peers: readonly Choice[] = [
    ['brokers', 'Other brokers'],
    ['clients', 'Clients'],
    ...brokers,
  ]
  return (
    <div class="fault-forms">
      <details name="fault">
        <summary>Partition the network</summary>
        <Form label="Partition the network" onSubmit={cut}>
          <SelectField label="Between" name="broker" choices={brokers} />
          <SelectField label="And" name="peer" choices={peers} />
          <button>Partition</button>
        </Form>
      </details>
      <details name="fault">
        <summary>Slow a disk</summary>
        <Form label="Slow a disk" onSubmit={slowDisk}>
          <SelectField label="Broker" name="broker" choices={brokers} />
          <TextField label="Delay (ms)" name="delayMs" type="number" initial="500" isRequired />
          <button>Slow down</button>
        </Form>
      </details>
      <details name="fault">
        <summary>Fail the next request</summary>
        <Form label="Fail the next request" onSubmit={failRequest}>
          <SelectField label="API" name="api" choices={features.apis} initial="Produce" />
          <SelectField
            label="Error"
            name="error"
            choices={[[DISCONNECT, 'Close the connection'], ...features.errors]}
            initial="NOT_LEADER_OR_FOLLOWER"
          />
          <button>Fail</button>
        </Form>
        <p class="muted">This affects your clients, but not the requests of this page.</p>
      </details>
      {/* The demo has no option for a virtual clock. */}
      {(features.canAdvanceClock || !features.hasLessons) && (
        <details name="fault">
          <summary>Advance the clock</summary>
          <p class="muted">Cluster time: {formatTimestamp(frame.wallMs ?? 0).slice(0, -4)}</p>
          {features.canAdvanceClock ? (
            <Form label="Advance the clock" onSubmit={advanceClock}>
              <SelectField label="By" name="duration" choices={DURATIONS} initial="1m" />
              <button>Advance</button>
            </Form>
          ) : (
            <p>
              This cluster uses the system clock. Start it with <code>clock: 'virtual'</code> or{' '}
              <code>--clock virtual</code>.
            </p>
          )}
        </details>
      )}
    </div>
  )
}

function post(path: string, body: object): Promise<unknown> {
  return request({ method: 'POST', path: `control/${path}`, body })
}

/** `optional` lets the viewer remove a fault that has not fired, without an error. */
function inject(path: string, fault: object): Promise<unknown> {
  return post(path, { ...fault, optional: true })
}

async function cut(values: FormValues): Promise<unknown> {
  const [broker, peer] = [values('broker'), values('peer')]
  if (broker === peer) throw new Error('Choose two different brokers.')
  return inject('cuts', { between: [Number(broker), /^\d+$/.test(peer) ? Number(peer) : peer] })
}

function slowDisk(values: FormValues): Promise<unknown> {
  return inject('disk-faults', { broker: values('broker'), delayMs: values('delayMs') })
}

function failRequest(values: FormValues): Promise<unknown> {
  const error = values('error')
  const effect = error === DISCONNECT ? { disconnect: true } : { error }
  return inject('faults', { api: values('api'), ...effect })
}

function advanceClock(values: FormValues): Promise<unknown> {
  return post('clock/advance', { duration: values('duration') })
}
