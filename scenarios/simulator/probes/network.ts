import { ALL, NOWHERE, probesOf, type EventProbe } from './event-probe.ts'

const network = probesOf('network', ALL)

export const NETWORK_PROBES: readonly EventProbe[] = [
  network('answer-dropped', 'a request completed after its connection had closed').on(
    'connection.answer-dropped',
  ),
  network('client-disconnected', 'a client lost a connection').on('client.disconnected'),
  network('client-connected', 'a client was connected').on('client.connected'),
  network('client-rebootstrapped', 'a client had lost all brokers that it knew')
    .on('client.rebootstrapped')
    .expectedIn(NOWHERE),
  network('connection-refused', 'a broker closed a connection after an invalid request')
    .on('connection.refused')
    .expectedIn(NOWHERE),
]
