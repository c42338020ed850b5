import type { Program } from '../../containers/model/program.ts'
import { curl } from '../../containers/programs/http/curl.ts'
import { wget } from '../../containers/programs/http/wget.ts'
import { KAFKA_TOOLS } from './kafka-tools.ts'
import { kcat } from '../../containers/programs/kafka/kcat.ts'
import { rpk } from '../../containers/programs/rpk/rpk.ts'
import { confluentHelper } from './confluent-helpers.ts'
import { metadataShell, zookeeperShell } from './metadata-shells.ts'
import {
  dockerize,
  netcat,
  waitFor,
  waitForIt,
  waitForPort,
} from '../../containers/programs/wait/wait-helpers.ts'

/** The programs that an init script can call, by base name without `.sh`. */
export const PROGRAMS: Readonly<Record<string, Program>> = {
  ...KAFKA_TOOLS,
  'zookeeper-shell': zookeeperShell,
  'kafka-metadata-shell': metadataShell,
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
