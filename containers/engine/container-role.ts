// Decides whether the engine runs a container, and explains why it does not.
import { isKafkaUi } from '../compose/kafka-uis.ts'
import { identifyCommand, isKnownImage, mayBeKafkaImage, repositoryOf } from '../images/identify.ts'
import { describeUnsupportedServer } from '../images/unsupported-servers.ts'
import { processWordsOf } from '../init/process-words.ts'
import { setsUpKafka } from '../init/setup-commands.ts'
import type { ContainerSpec } from '../model/container-spec.ts'

/** These images have no server, so their command is all that they run. */
const TOOL_IMAGE =
  /(^|\/)(alpine|busybox|bash|debian|ubuntu|socat|dockerize|(cp-)?(kcat|kafkacat)|([\w-]+-)?curl(-jq)?)$/
/** The helpers of the Testcontainers libraries that need a real engine, and what replaces them. */
const HELPER_ADVICE: readonly (readonly [RegExp, string])[] = [
  [
    /^((library\/)?docker|docker\/compose)$/,
    "Kafkette cannot run Compose in a container. Use this machine's client: in Java, call withLocalCompose(true), or from Testcontainers 2 on, give ComposeContainer no image",
  ],
  [
    /testcontainers\/sshd$/,
    'Kafkette has no SSH tunnel for exposed host ports. Containers reach this machine as host.docker.internal',
  ],
  [
    /testcontainers\/ryuk$/,
    'Kafkette removes its containers itself. Let the library read TESTCONTAINERS_RYUK_DISABLED',
  ],
]
const OTHER_ROUTES =
  'For a suite that also needs other containers, such as a database, keep Docker and replace only Kafka; ' +
  'see "kafkette docs existing-tests"'

/** A `command` is a server or a script. A `ui` is skipped. */
export function roleOf(spec: ContainerSpec): 'command' | 'ui' | 'unsupported' {
  const image = spec.image ?? ''
  if (isKafkaUi(image)) return 'ui'

  // An image that is derived from a known one needs a server's variables, or a script that can launch one.
  const words = processWordsOf(spec)
  const isRunnable =
    isKnownImage(image) ||
    (words.length > 0 && TOOL_IMAGE.test(repositoryOf(image))) ||
    (mayBeKafkaImage(image) && /(^|\/)(ba)?sh$/.test(words[0] ?? '')) ||
    identifyCommand(spec, words) !== 'other' ||
    setsUpKafka(spec, words)
  return isRunnable ? 'command' : 'unsupported'
}

export function explainRejection(image: string): string {
  const advice = HELPER_ADVICE.find(([pattern]) => pattern.test(repositoryOf(image)))?.[1]
  if (advice !== undefined) return advice

  const [note] = describeUnsupportedServer({ image, command: [] })
  const problem =
    note?.text ?? 'Kafkette runs only Kafka brokers, ZooKeeper, Connect and schema registries'
  return `${problem}. ${OTHER_ROUTES}`
}
