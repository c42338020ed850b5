import type { Configs } from '../api/settings.ts'
import { code, comment, javaClient, pythonClient, sequence } from './fragment.ts'
import type { Fragment, Texts } from './fragment.ts'

type Field = 'key' | 'value'

/** Subscribes, and prints the offset and one field of each record. */
export function consume(
  topic: string,
  configs: Configs,
  field: Field = 'key',
): readonly Fragment[] {
  return [subscribe(topic, configs), poll(configs, print(field))]
}

/** Like `consume`, and commits the position. It computes no offset, because a round asks for it. */
export function consumeAndCommit(
  topic: string,
  configs: Configs,
  field: Field = 'key',
): readonly Fragment[] {
  const { javascript, python, java } = print(field)
  const loop: Fragment = {
    javascript: code`
      await consumer.run({
        ${kafkajsCommitOptions(configs)}
        eachBatch: async (fetched) => {
          const { messages } = fetched.batch
          for (const message of messages) {
            ${javascript}
            fetched.resolveOffset(offset)
          }
          await fetched.commitOffsetsIfNecessary(
            fetched.uncommittedOffsets())
        },
      })`,
    python: pollInPython(`${python}\nconsumer.commit(asynchronous=False)`),
    java: pollInJava(java, 'consumer.commitSync();'),
    isEndless: true,
  }

  return [subscribe(topic, configs), loop]
}

export function subscribe(topic: string, configs: Configs): Fragment {
  const { 'auto.offset.reset': reset, 'isolation.level': isolation } = configs

  return {
    javascript: code`
      const consumer = kafka.consumer({
        groupId: '${configs['group.id'] ?? false}',
        sessionTimeout: ${configs['session.timeout.ms'] ?? false},
        heartbeatInterval: ${configs['heartbeat.interval.ms'] ?? false},
        readUncommitted: ${isolation !== undefined && String(isolation === 'read_uncommitted')},
      })
      await consumer.connect()
      await consumer.subscribe({
        topics: ['${topic}'],
        fromBeginning: ${reset !== undefined && String(reset === 'earliest')},
      })`,
    python: `${pythonClient('consumer', 'Consumer', configs)}\nconsumer.subscribe(["${topic}"])`,
    java: `${javaClient('consumer', 'KafkaConsumer', configs)}\nconsumer.subscribe(List.of("${topic}"));`,
    close: {
      javascript: 'await consumer.disconnect()',
      python: 'consumer.close()',
      java: 'consumer',
    },
  }
}

/** Runs `body` for each record. */
export function poll(configs: Configs, body: Texts = print('key')): Fragment {
  return {
    javascript: code`
      await consumer.run({
        ${kafkajsCommitOptions(configs)}
        eachMessage: async ({ message }) => {
          ${body.javascript}
        },
      })`,
    python: pollInPython(body.python),
    java: pollInJava(body.java),
    isEndless: true,
  }
}

/** A member of a group that selects its `group.protocol`. */
export function joinWithProtocol(topic: string, configs: Configs): readonly Fragment[] {
  const subscription = subscribe(topic, configs)
  const create = code`
    ${comment('kafkajs has only the classic protocol, so this is @platformatic/kafka.').javascript}
    const consumer = new Consumer({
      bootstrapBrokers: brokers,
      clientId: 'consumer',
      groupId: '${configs['group.id'] ?? false}',
      groupProtocol: '${configs['group.protocol'] ?? false}',
    })
    const stream = await consumer.consume({
      topics: ['${topic}'],
    })`
  const loop = code`
    for await (const message of stream) {
      const { offset, key } = message
      console.log(offset + ' ' + key)
    }`
  const close = { ...subscription.close, javascript: 'await consumer.close(true)' }

  return [
    { ...subscription, javascript: create, close },
    { ...poll(configs), javascript: loop },
  ]
}

/** A member of a share group. With `badKey`, it fails to process that job. */
export function shareJobs(configs: Configs, badKey?: string): readonly Fragment[] {
  const isExplicit = configs['share.acknowledgement.mode'] === 'explicit'
  const ordinary = subscribe('jobs', { ...configs, 'auto.offset.reset': 'earliest' })
  const missing =
    'kafkajs has no share groups. The nearest equivalent is a consumer group, which cannot acknowledge or release single records.'

  const pythonRelease = code`
    consumer.acknowledge(
        record,
        AcknowledgeType.RELEASE
        if job == "${badKey ?? ''}"
        else AcknowledgeType.ACCEPT)`
  const javaRelease = code`
    consumer.acknowledge(record,
      record.key().equals("${badKey ?? ''}")
        ? AcknowledgeType.RELEASE
        : AcknowledgeType.ACCEPT);`
  const accept = 'consumer.acknowledge(record)'

  const create: Fragment = {
    ...ordinary,
    javascript: sequence(comment(missing), ordinary).javascript,
    python: `${pythonClient('consumer', 'ShareConsumer', configs)}\nconsumer.subscribe(["jobs"])`,
    java: `${javaClient('consumer', 'KafkaShareConsumer', configs)}\nconsumer.subscribe(List.of("jobs"));`,
  }
  const loop: Fragment = {
    ...poll({}),
    python: code`
      while True:
          for record in consumer.poll(1):
              job = record.key().decode()
              print(record.offset(), job)
              ${isExplicit && (badKey === undefined ? accept : pythonRelease)}`,
    java: pollInJava(code`
      ${print('key').java}
      ${isExplicit && (badKey === undefined ? `${accept};` : javaRelease)}`),
  }

  return [create, loop]
}

export function pollInPython(body: string): string {
  return code`
    while True:
        record = consumer.poll(1)
        if record is None:
            continue
        if record.error():
            raise KafkaException(record.error())
        ${body}`
}

function pollInJava(body: string, afterBatch?: string): string {
  return code`
    var wait = Duration.ofSeconds(1);
    while (true) {
      for (var record : consumer.poll(wait)) {
        ${body}
      }
      ${afterBatch ?? false}
    }`
}

function kafkajsCommitOptions(configs: Configs): string | false {
  const { 'enable.auto.commit': isAutomatic, 'auto.commit.interval.ms': intervalMs } = configs
  const options = code`
    autoCommit: ${isAutomatic ?? false},
    autoCommitInterval: ${isAutomatic === 'true' && (intervalMs ?? false)},`

  return options || false
}

function print(field: Field): Texts {
  return {
    javascript: `const { offset, ${field} } = message\nconsole.log(offset, String(${field}))`,
    python: `${field} = record.${field}().decode()\nprint(record.offset(), ${field})`,
    java: `System.out.printf("%d %s%n",\n  record.offset(), record.${field}());`,
  }
}
