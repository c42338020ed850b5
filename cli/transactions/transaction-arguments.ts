import type { ArgumentSpec, ArgumentTool } from '../options/argument-parser.ts'

const TOPIC: ArgumentSpec = { names: ['--topic'], description: 'The topic.', type: 'String' }
const PARTITION: ArgumentSpec = {
  names: ['--partition'],
  description: 'The partition.',
  type: 'Integer',
}
const BROKER: ArgumentSpec = {
  names: ['--broker-id'],
  description: 'Ask this broker instead of the leaders.',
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
      description: 'host:port of one or more brokers, with commas.',
      type: 'String',
      isRequired: true,
    },
  ],
  subcommands: [
    {
      name: 'list',
      description: 'List the transactional ids and their states.',
      oneOf: [],
      options: [
        {
          names: ['--duration-filter'],
          description: 'Only transactions that run for longer, in ms; below 0: all.',
          type: 'Long',
        },
        {
          names: ['--transactional-id-pattern'],
          description: 'Only ids that this RE2 pattern matches as a whole.',
          type: 'String',
        },
      ],
    },
    {
      name: 'describe',
      description: 'Describe what a transactional id is doing.',
      oneOf: [],
      options: [
        {
          names: ['--transactional-id'],
          description: 'The transactional id.',
          type: 'String',
          isRequired: true,
        },
      ],
    },
    {
      name: 'describe-producers',
      description: 'Describe the producers that a partition knows of.',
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
          description: 'The first offset of the transaction (brokers from 3.0 on).',
          type: 'Long',
        },
        {
          names: ['--producer-id'],
          description: 'For older brokers, with the next two: its producer.',
          type: 'Long',
        },
        { names: ['--producer-epoch'], description: 'The epoch of the producer.', type: 'Short' },
        {
          names: ['--coordinator-epoch'],
          description: 'The epoch of the coordinator.',
          type: 'Integer',
        },
      ],
    },
    {
      name: 'find-hanging',
      description: 'Find transactions that no coordinator will end.',
      oneOf: [],
      options: [
        { ...BROKER, description: 'Search the partitions of this broker.' },
        {
          names: ['--max-transaction-timeout'],
          description: 'Only those open for longer, in minutes (default: 15).',
          type: 'Integer',
        },
        { ...TOPIC, description: 'Search this topic.' },
        { ...PARTITION, description: 'Search this partition of --topic.' },
      ],
    },
    {
      name: 'forceTerminateTransaction',
      description: 'End the open transaction of a transactional id and fence its producer.',
      oneOf: [],
      options: [
        {
          names: ['--transactionalId'],
          description: 'The transactional id.',
          type: 'String',
          isRequired: true,
        },
      ],
    },
  ],
}
