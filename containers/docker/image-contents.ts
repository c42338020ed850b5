// The ports that the real images expose, and the directories into which suites copy files.
import { repositoryOf } from '../images/identify.ts'

type Image = readonly [repository: RegExp, ports: readonly number[], directories: string]

const IMAGES: readonly Image[] = [
  [/./, [], '/etc /home /mnt /opt /root /run /srv /usr/local/bin /usr/share /var/lib /var/log'],
  [/apache\/kafka/, [9092], '/opt/kafka/bin /opt/kafka/config /opt/kafka/libs /mnt/shared/config'],
  [/apache\/kafka|cp-|confluent-local/, [], '/etc/kafka/secrets /var/lib/kafka/data /home/appuser'],
  [/cp-(kafka|server)|confluent-local/, [9092], '/etc/confluent/docker /usr/share/java/kafka'],
  [/cp-\w+-connect/, [8083], '/etc/kafka-connect/secrets /usr/share/confluent-hub-components'],
  [/schema-registry/, [8081], '/etc/schema-registry/secrets'],
  [
    /bitnami\w*\/kafka/,
    [9092],
    '/opt/bitnami/kafka/config /bitnami/kafka /docker-entrypoint-initdb.d',
  ],
  [/debezium\/kafka/, [9092], '/kafka/config /kafka/libs /kafka/data'],
  [/debezium\/connect/, [8083], '/kafka/config /kafka/libs /kafka/connect'],
  [/wurstmeister\/kafka/, [], '/opt/kafka/config /opt/kafka/libs /kafka'],
  [/redpanda/, [8081, 9092, 9644], '/etc/redpanda /var/lib/redpanda/data'],
]

export function exposedPortsOf(image: string): number[] {
  return rowsOf(image).flatMap(([, ports]) => ports)
}

export function isImageDirectory(image: string, path: string): boolean {
  const all = rowsOf(image).flatMap(([, , directories]) => directories.split(' '))
  return all.some((directory) => `${directory}/`.startsWith(`${path}/`))
}

function rowsOf(image: string): Image[] {
  return IMAGES.filter(([repository]) => repository.test(repositoryOf(image)))
}
