import { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { installServers } from '../../../fixture/launch/servers/server-software.ts'

/** Fails with the name of a missing program, instead of skipping its tests. */
export default async function setup() {
  await ApacheKafka.find()
  await installServers()
}
