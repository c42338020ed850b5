import type { Configs } from '../api/settings.ts'
import { code, comment, javaEntries, pythonEntries, type Fragment } from './fragment.ts'

interface TopicShape {
  readonly partitions?: number
  readonly replicas?: number
  readonly configs?: Configs
}

export const ADMIN: Fragment = {
  javascript: 'const admin = kafka.admin()\nawait admin.connect()',
  python: 'admin = AdminClient({"bootstrap.servers": servers})',
  java: 'var admin = Admin.create(Map.of("bootstrap.servers", servers));',
  close: { javascript: 'await admin.disconnect()', java: 'admin' },
}

export function createTopic(name: string, shape: TopicShape = {}): Fragment {
  const { partitions = 1, replicas = 1, configs = {} } = shape
  const entries = Object.entries(configs).map(
    ([config, value]) => `{ name: '${config}',\n  value: '${value}' },`,
  )
  const hasConfigs = entries.length > 0

  return {
    javascript: code`
      await admin.createTopics({ topics: [{
        topic: '${name}',
        numPartitions: ${partitions}, replicationFactor: ${replicas},
        ${hasConfigs && 'configEntries: ['}
          ${hasConfigs && entries.join('\n')}
        ${hasConfigs && '],'}
      }] })`,
    python: code`
      topic = NewTopic(
          "${name}", num_partitions=${partitions},
          replication_factor=${replicas}${hasConfigs ? ', config={' : ')'}
              ${pythonEntries(configs)}
          ${hasConfigs && '})'}
      created = admin.create_topics([topic])
      created["${name}"].result()`,
    java: code`
      admin.createTopics(List.of(
        new NewTopic("${name}", ${partitions}, (short) ${replicas})
          ${hasConfigs && '.configs(Map.of('}
            ${hasConfigs && javaEntries(configs)}))
      )).all().get();`,
    ...(replicas > 1 && { cluster: '--brokers 3' }),
  }
}

/** Prints "success" or the error. */
export function tryCreateTopic(name: string, configs: Configs): Fragment {
  const timeoutMs = Number(configs['default.api.timeout.ms'])

  return {
    javascript: code`
      await admin.createTopics({
        topics: [{ topic: '${name}' }],
        timeout: ${timeoutMs},
      }).then(
        () => console.log('success'),
        (error) => console.log(error.message))`,
    python: code`
      created = admin.create_topics(
          [NewTopic("${name}", 1, 1)],
          request_timeout=${timeoutMs / 1000})
      error = created["${name}"].exception()
      print(error or "success")`,
    java: code`
      var topics = List.of(
        new NewTopic("${name}", 1, (short) 1));
      var options = new CreateTopicsOptions()
        .timeoutMs(${timeoutMs});
      try {
        admin.createTopics(topics, options)
          .all().get();
        System.out.println("success");
      } catch (ExecutionException error) {
        System.out.println(error.getCause());
      }`,
  }
}

export function growTopic(topic: string, count: number): Fragment {
  return {
    javascript: code`
      await admin.createPartitions({
        topicPartitions: [
          { topic: '${topic}', count: ${count} }],
      })`,
    python: code`
      admin.create_partitions(
          [NewPartitions("${topic}", ${count})]
      )["${topic}"].result()`,
    java: code`
      admin.createPartitions(Map.of(
        "${topic}", NewPartitions.increaseTo(${count})
      )).all().get();`,
  }
}

/** Prints the leader of partition 0, and the size of its ISR. */
export function describePartition(topic: string): Fragment {
  return {
    javascript: code`
      const { topics } =
        await admin.fetchTopicMetadata({
          topics: ['${topic}'],
        })
      const [partition] = topics[0].partitions
      console.log(partition.leader)
      console.log(partition.isr.length)`,
    python: code`
      metadata = admin.list_topics("${topic}")
      topic = metadata.topics["${topic}"]
      print(topic.partitions[0].leader)
      print(len(topic.partitions[0].isrs))`,
    java: code`
      var partition = admin
        .describeTopics(List.of("${topic}"))
        .allTopicNames().get()
        .get("${topic}").partitions().get(0);
      System.out.println(partition.leader());
      System.out.println(partition.isr().size());`,
  }
}

export function describeQuorum(): Fragment {
  const missing = comment('This client cannot describe the quorum. It sees only the brokers.')

  return {
    javascript: code`
      ${missing.javascript}
      const info = await admin.describeCluster()
      for (const broker of info.brokers) {
        console.log('broker', broker.nodeId)
      }`,
    python: code`
      ${missing.python}
      info = admin.describe_cluster().result()
      for broker in info.nodes:
          print("broker", broker.id)`,
    java: code`
      var quorum = admin.describeMetadataQuorum()
        .quorumInfo().get();
      System.out.printf("leader %d, epoch %d%n",
        quorum.leaderId(), quorum.leaderEpoch());`,
    cluster: '--brokers 3',
  }
}

/** Sets the committed offset of partition 0. */
export function setOffset(group: string, topic: string, offset: number): Fragment {
  return {
    javascript: code`
      await admin.setOffsets({
        groupId: '${group}',
        topic: '${topic}',
        partitions: [{ partition: 0, offset: '${offset}' }],
      })`,
    python: code`
      offsets = ConsumerGroupTopicPartitions("${group}", [TopicPartition("${topic}", 0, ${offset})])
      admin.alter_consumer_group_offsets([offsets])["${group}"].result()`,
    java: code`
      admin.alterConsumerGroupOffsets("${group}", Map.of(
        new TopicPartition("${topic}", 0), new OffsetAndMetadata(${offset}))).all().get();`,
  }
}

/** Makes a share group start at the beginning of its topics. */
export function shareFromStart(group: string): Fragment {
  return {
    javascript: '',
    python: code`
      reset = ConfigEntry(
          "share.auto.offset.reset", "earliest", incremental_operation=AlterConfigOpType.SET)
      group = ConfigResource("group", "${group}", incremental_configs=[reset])
      admin.incremental_alter_configs([group])[group].result()`,
    java: code`
      var reset = new ConfigEntry("share.auto.offset.reset", "earliest");
      admin.incrementalAlterConfigs(Map.of(
        new ConfigResource(ConfigResource.Type.GROUP, "${group}"),
        List.of(new AlterConfigOp(reset, AlterConfigOp.OpType.SET)))).all().get();`,
  }
}

export function listMirroredTopics(): Fragment {
  return {
    javascript: code`
      const topics = await admin.listTopics()
      for (const topic of topics) {
        console.log(topic)
      }`,
    python: 'for topic in admin.list_topics().topics:\n    print(topic)',
    java: 'admin.listTopics().names().get()\n  .forEach(System.out::println);',
    cluster: 'mirrored',
  }
}

/** Commits the offsets of MirrorMaker's checkpoints on the target cluster. */
export function translateOffsets(group: string, policy: string): Fragment {
  return {
    ...comment(
      'This client cannot read checkpoints. With sync.group.offsets.enabled=true, MirrorMaker commits the translated offsets on backup.',
    ),
    java: code`
      Map<String, Object> backup = Map.of(
        "bootstrap.servers", servers,
        "replication.policy.class",
        ${policy}.class);
      var offsets = RemoteClusterUtils
        .translateOffsets(backup, "primary",
          "${group}", Duration.ofSeconds(30));
      admin.alterConsumerGroupOffsets(
        "${group}", offsets).all().get();`,
    cluster: 'mirrored',
  }
}
