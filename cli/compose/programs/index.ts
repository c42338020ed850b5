import type { Program } from '../../../fixture/compose/init/program.ts'
import { curl } from './http/curl.ts'
import { KAFKA_TOOLS } from './kafka/kafka-tools.ts'

/** The programs that an init script can call, by base name without `.sh`. */
export const PROGRAMS: Readonly<Record<string, Program>> = {
  ...KAFKA_TOOLS,
  curl,
}
