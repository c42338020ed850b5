// test/system/broker/sasl.test.ts replays these too.
import { Recording } from '../../../tools/recording.ts'
import type { holdAll } from './conversations.ts'
import type { Outcomes } from './logins.ts'

const command = 'npm run compare:sasl'

/** Apache Kafka's responses to the SASL exchanges, by listener. */
export const exchanges = new Recording<Awaited<ReturnType<typeof holdAll>>[string]>({
  name: 'sasl',
  command,
  sources: ['test/comparison/sasl/{conversations,secured-broker}.ts'],
})

/** The results of logging in to Apache Kafka, by client. */
export const loginResults = new Recording<Outcomes>({
  name: 'logins',
  command,
  sources: [
    'test/comparison/sasl/{logins,logins.test,node-logins,secured-broker}.ts',
    'test/comparison/sasl/{Logins.java,logins.py}',
  ],
})
