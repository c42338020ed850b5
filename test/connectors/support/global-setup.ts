import type { TestProject } from 'vitest/node'
import { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { installServers, postgresProgram } from '../../../fixture/launch/servers/server-software.ts'
import { CORE_TAG } from '../../../tools/tests/tiers.ts'

/** Fails with the name of a missing program, instead of skipping its tests. */
export default async function setup({ vitest }: TestProject) {
  postgresProgram('postgres')
  // The core of the suite needs no other server.
  if (vitest.config.tagsFilter?.includes(CORE_TAG)) return

  await ApacheKafka.find()
  await installServers()
}
