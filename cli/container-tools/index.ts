import {
  curl,
  dockerize,
  kcat,
  netcat,
  rpk,
  waitFor,
  waitForIt,
  waitForPort,
  wget,
  type ContainerProgram,
} from '../../containers/programs/index.ts'
import { KAFKA_TOOLS } from './kafka-tools.ts'
import { confluentHelper } from './confluent-helpers.ts'
import { metadataShell, zookeeperShell } from './metadata-shells.ts'

/** The programs that an init script can call, by base name without `.sh`. */
export const PROGRAMS: Readonly<Record<string, ContainerProgram>> = {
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
