import type { Program } from '../../../fixture/compose/init/program.ts'
import { curl } from './http/curl.ts'
import { wget } from './http/wget.ts'
import { KAFKA_TOOLS } from './kafka/kafka-tools.ts'
import { kcat } from './kafka/kcat.ts'
import { rpk } from './rpk/rpk.ts'
import { confluentHelper } from './wait/confluent-helpers.ts'
import { dockerize, netcat, waitFor, waitForIt, waitForPort } from './wait/wait-helpers.ts'

/** The programs that an init script can call, by base name without `.sh`. */
export const PROGRAMS: Readonly<Record<string, Program>> = {
  ...KAFKA_TOOLS,
  rpk,
  kcat,
  kafkacat: kcat,
  curl,
  wget,
  nc: netcat,
  ncat: netcat,
  netcat,
  cub: confluentHelper('cub'),
  dub: confluentHelper('dub'),
  ub: confluentHelper('ub'),
  dockerize,
  'wait-for': waitFor,
  'wait-for-it': waitForIt,
  'wait-for-port': waitForPort,
}
