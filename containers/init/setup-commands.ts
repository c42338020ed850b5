import { namedBrokerImage } from '../images/identify.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import { listDirectory, reachableText } from './reachable-text.ts'

/** A text sets up Kafka if it matches both patterns of a row. Applications often only wait for it. */
const SETUP: readonly (readonly [program: RegExp, action: RegExp])[] = [
  [/\bkafka-[a-z]/, /--(create|alter|add|delete|remove|execute)\b/],
  [/\bkafka-[a-z]/, /console-producer|producer-perf-test|verifiable-producer|SCRAM-SHA-\d+=/],
  [
    /\brpk\b/,
    /\b(create|produce|alter-config|add-partitions|delete|user update|cluster config (set|import))\b/,
  ],
  [/\b(kcat|kafkacat)\b/, /\s-[a-zA-Z]*P|\|\s*(kcat|kafkacat)\b/],
  [/\b(confluent|kaf)\s/, /\b(acl|topic) create\b/],
  [/\bcub\b/, /ensure-topic/],
]
const REST_PATH =
  /\/(connectors|subjects|v1\/security|v3\/clusters)\b|:8081\/(config|mode)|:8082\/(topics|v3)|registry\w*\}?\/(config|mode)/i
const REST_CHANGE = /\b(POST|PUT|DELETE|PATCH)\b|\s(-d|--data|--json|--post-|--body-)/

/** The scripts that Bitnami's image runs before its broker. */
export function imageHooks({ image, files }: ContainerSpec): string[] {
  if (namedBrokerImage(image) !== 'bitnami') return []
  return listDirectory(files, '/docker-entrypoint-initdb.d').filter((path) => path.endsWith('.sh'))
}

/** Whether the command may change a server's state, and is therefore worth running. */
export function setsUpKafka(service: ContainerSpec, words: readonly string[]): boolean {
  const { shell: text, isPartial } = reachableText(service, words)
  return (
    isPartial ||
    SETUP.some((patterns) => patterns.every((pattern) => pattern.test(text))) ||
    (/\b(curl|wget|http )/.test(text) && REST_PATH.test(text) && REST_CHANGE.test(text))
  )
}
