import type { ArgumentSpec, ArgumentTool } from '../options/argument-parser.ts'

const TOPIC: ArgumentSpec = { names: ['--topic'], description: 'Topic name.', type: 'String' }
const PARTITION: ArgumentSpec = {
  names: ['--partition'],
  description: 'Partition number.',
  type: 'Integer',
}
const BROKER: ArgumentSpec = {
  names: ['--broker-id'],
  description: 'Query this broker instead of the leader.',
  type: 'Integer',
}

export const TRANSACTIONS_TOOL: ArgumentTool = {
  name: 'transactions',
  about:
    'This tool is used to analyze the transactional state of producers in the cluster. It can be used to detect and ' +
    'recover from hanging transactions.',
  oneOf: [],
  options: [
    {
      names: ['--command-config'],
      description: 'A properties file for the admin client.',
      type: 'String',
    },
    {
      names: ['--bootstrap-server'],
      description: 'Comma-separated host:port of one or more brokers.',
      type: 'String',
      isRequired: true,
    },
  ],
  subcommands: [
    {
      name: 'list',
      description: 'List transactional IDs and their states.',
      oneOf: [],
      options: [
        {
          names: ['--duration-filter'],
          description: 'Only transactions open for longer than this, in ms; negative for all.',
          type: 'Long',
        },
        {
          names: ['--transactional-id-pattern'],
          description: 'Only IDs that fully match this RE2 pattern.',
          type: 'String',
        },
      ],
    },
    {
      name: 'describe',
      description: 'Show the current transaction of a transactional ID.',
      oneOf: [],
      options: [
        {
          names: ['--transactional-id'],
          description: 'The transactional.id of the producer.',
          type: 'String',
          isRequired: true,
        },
      ],
    },
    {
      name: 'describe-producers',
      description: 'Show the producer state of a partition.',
      oneOf: [],
      options: [BROKER, { ...TOPIC, isRequired: true }, { ...PARTITION, isRequired: true }],
    },
    {
      name: 'abort',
      description: 'Abort a hanging transaction in one partition.',
      oneOf: [],
      options: [
        { ...TOPIC, isRequired: true },
        { ...PARTITION, isRequired: true },
        {
          names: ['--start-offset'],
          description: 'First offset of the transaction (Kafka 3.0 or later).',
          type: 'Long',
        },
        {
          names: ['--producer-id'],
          description: 'Producer ID, for older brokers; requires both epoch options.',
          type: 'Long',
        },
        {
          names: ['--producer-epoch'],
          description: 'With --producer-id: its epoch.',
          type: 'Short',
        },
        {
          names: ['--coordinator-epoch'],
          description: 'With --producer-id: the coordinator epoch.',
          type: 'Integer',
        },
      ],
    },
    {
      name: 'find-hanging',
      description: 'Find open transactions that no coordinator will complete.',
      oneOf: [],
      options: [
        { ...BROKER, description: 'Search the partitions of this broker.' },
        {
          names: ['--max-transaction-timeout'],
          description: 'Only transactions idle for longer than this, in minutes (default: 15).',
          type: 'Integer',
        },
        { ...TOPIC, description: 'Search this topic.' },
        { ...PARTITION, description: 'Search this partition of --topic.' },
      ],
    },
    {
      name: 'forceTerminateTransaction',
      description: 'Abort the open transaction of a transactional ID and fence its producer.',
      oneOf: [],
      options: [
        {
          names: ['--transactionalId'],
          description: 'The transactional.id of the producer.',
          type: 'String',
          isRequired: true,
        },
      ],
    },
  ],
}
