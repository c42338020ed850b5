import { flag, option, type OptionSpec } from '../options/option-parser.ts'
import { schemaClassesHelp } from './schema-options.ts'

export const DEFAULT_FORMATTER = 'org.apache.kafka.tools.consumer.DefaultMessageFormatter'

const FORMATTER_PROPERTIES =
  'A formatter property as key=value; may be repeated:\n' +
  ' print.timestamp=true|false\n print.key=true|false\n print.offset=true|false\n print.delivery=true|false\n' +
  ' print.epoch=true|false\n print.partition=true|false\n print.headers=true|false\n print.value=true|false\n' +
  ' key.separator=<key.separator>\n line.separator=<line.separator>\n headers.separator=<headers.separator>\n' +
  ' null.literal=<null.literal>\n key.deserializer=<key.deserializer>\n' +
  ' value.deserializer=<value.deserializer>\n headers.deserializer=<headers.deserializer>\n' +
  'To decode registered schemas:\n schema.registry.url=<url>\n print.schema.ids=true|false'

export const CONSUMER_OPTIONS: readonly OptionSpec[] = [
  option('bootstrap-server', 'REQUIRED: host:port of one or more brokers.', 'server to connect to'),
  option('topic', 'Topic name.', 'topic'),
  option('include', 'Subscribe to topics matching this pattern.', 'Java regex (String)'),
  option('partition', 'Read one partition, by default from its end.', 'partition', {
    type: 'Integer',
  }),
  option('offset', "With --partition: an offset, 'earliest' or 'latest'.", 'consume offset', {
    defaultValue: 'latest',
  }),
  flag('from-beginning', 'Start at the earliest offset if the group has no committed offset.'),
  option('max-messages', 'Exit after this many records.', 'num_messages', {
    type: 'Integer',
  }),
  option('timeout-ms', 'Exit if no record arrives for this long.', 'timeout_ms', {
    type: 'Long',
  }),
  option('group', 'Group ID (default: a new group that commits no offsets).', 'consumer group id'),
  option('isolation-level', 'read_committed hides aborted and open transactions.', '', {
    defaultValue: 'read_uncommitted',
  }),
  flag('skip-message-on-error', 'Skip records that cannot be formatted.'),
  flag('enable-systest-events', 'Print shutdown_complete on exit.'),
  option(
    'formatter',
    `Class name of one of Kafka's formatters, or:${schemaClassesHelp('Formatter')}`,
    'class',
    {
      defaultValue: DEFAULT_FORMATTER,
    },
  ),
  option('formatter-property', FORMATTER_PROPERTIES, 'prop'),
  option('property', 'DEPRECATED: use --formatter-property.', 'prop'),
  option('formatter-config', 'A properties file for the formatter.', 'config file'),
  option('key-deserializer', 'Class name of a Kafka deserializer.', 'deserializer for keys'),
  option('value-deserializer', 'Class name of a Kafka deserializer.', 'deserializer for values'),
  option('command-property', 'A consumer config as key=value.', 'consumer_prop'),
  option('consumer-property', 'DEPRECATED: use --command-property.', 'consumer_prop'),
  option('command-config', 'A properties file for the consumer.', 'config file'),
  option('consumer.config', 'DEPRECATED: use --command-config.', 'config file'),
]

const CONSUMER_ONLY = new Set([
  'include',
  'partition',
  'offset',
  'from-beginning',
  'group',
  'isolation-level',
  'skip-message-on-error',
  'consumer.config',
])

export const SHARE_CONSUMER_OPTIONS: readonly OptionSpec[] = [
  ...CONSUMER_OPTIONS.filter(({ name }) => !CONSUMER_ONLY.has(name)),
  option('consumer-config', 'DEPRECATED: use --command-config.', 'config file'),
  option('group', 'Share group ID (default: console-share-consumer).', 'share group id'),
  flag('reject', 'Reject each record, which sends it to the dead letter queue if there is one.'),
  flag('release', 'Release each record, so that it is delivered again.'),
  flag('reject-message-on-error', 'Reject records that cannot be formatted.'),
]
