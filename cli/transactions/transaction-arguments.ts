import { argument, type ArgumentTool } from '../options/argument-parser.ts'

const TOPIC = argument('--topic', 'String', 'Topic name.')
const PARTITION = argument('--partition', 'Integer', 'Partition number.')
const BROKER = argument('--broker-id', 'Integer', 'Query this broker instead of the leader.')

export const TRANSACTIONS_TOOL: ArgumentTool = {
  name: 'transactions',
  about:
    'This tool is used to analyze the transactional state of producers in the cluster. It can be used to detect and ' +
    'recover from hanging transactions.',
  options: [
    argument('--command-config', 'String', 'A properties file for the admin client.'),
    argument('--bootstrap-server', 'String', 'Comma-separated host:port of one or more brokers.', {
      isRequired: true,
    }),
  ],
  subcommands: [
    {
      name: 'list',
      description: 'List transactional IDs and their states.',
      options: [
        argument(
          '--duration-filter',
          'Long',
          'Only transactions open for longer than this, in ms; negative for all.',
        ),
        argument(
          '--transactional-id-pattern',
          'String',
          'Only IDs that fully match this RE2 pattern.',
        ),
      ],
    },
    {
      name: 'describe',
      description: 'Show the current transaction of a transactional ID.',
      options: [
        argument('--transactional-id', 'String', 'The transactional.id of the producer.', {
          isRequired: true,
        }),
      ],
    },
    {
      name: 'describe-producers',
      description: 'Show the producer state of a partition.',
      options: [BROKER, { ...TOPIC, isRequired: true }, { ...PARTITION, isRequired: true }],
    },
    {
      name: 'abort',
      description: 'Abort a hanging transaction in one partition.',
      options: [
        { ...TOPIC, isRequired: true },
        { ...PARTITION, isRequired: true },
        argument('--start-offset', 'Long', 'First offset of the transaction (Kafka 3.0 or later).'),
        argument(
          '--producer-id',
          'Long',
          'Producer ID, for older brokers; requires both epoch options.',
        ),
        argument('--producer-epoch', 'Short', 'With --producer-id: its epoch.'),
        argument('--coordinator-epoch', 'Integer', 'With --producer-id: the coordinator epoch.'),
      ],
    },
    {
      name: 'find-hanging',
      description: 'Find open transactions that no coordinator will complete.',
      options: [
        { ...BROKER, description: 'Search the partitions of this broker.' },
        argument(
          '--max-transaction-timeout',
          'Integer',
          'Only transactions idle for longer than this, in minutes (default: 15).',
        ),
        { ...TOPIC, description: 'Search this topic.' },
        { ...PARTITION, description: 'Search this partition of --topic.' },
      ],
    },
    {
      name: 'forceTerminateTransaction',
      description: 'Abort the open transaction of a transactional ID and fence its producer.',
      options: [
        argument('--transactionalId', 'String', 'The transactional.id of the producer.', {
          isRequired: true,
        }),
      ],
    },
  ],
}
