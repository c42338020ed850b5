import type { PlainTool } from '../kafka-tool.ts'
import { flag, option } from '../options/option-parser.ts'

const NO_JAVA = 'Not supported, because Kafkette cannot load Java classes.'

export const mirrorMakerTool: PlainTool = {
  name: 'mirror-maker',
  summary: 'Copy topics to another cluster under the same names (kafka-mirror-maker.sh).',
  about: 'This tool continuously copies topics from one Kafka cluster to another.',
  options: [
    option(
      'consumer.config',
      'REQUIRED: Consumer properties for the source cluster.',
      'config file',
    ),
    option(
      'producer.config',
      'REQUIRED: Producer properties for the target cluster.',
      'config file',
    ),
    option('include', 'REQUIRED: The topics to mirror. A comma means "or".', 'Java regex'),
    option('whitelist', 'DEPRECATED: Use --include instead.', 'Java regex'),
    option('num.streams', 'The number of tasks, each with one consumer.', 'count', {
      type: 'Integer',
      defaultValue: '1',
    }),
    option('offset.commit.interval.ms', 'The interval between offset commits.', 'ms', {
      type: 'Integer',
      defaultValue: '60000',
    }),
    option(
      'abort.on.send.failure',
      'Whether to exit, or to skip a record that cannot be sent.',
      'true or false',
      {
        defaultValue: 'true',
      },
    ),
    flag('new.consumer', 'DEPRECATED: Accepted for compatibility.'),
    option('message.handler', NO_JAVA, 'class'),
    option('message.handler.args', NO_JAVA, 'arguments'),
    option('consumer.rebalance.listener', NO_JAVA, 'class'),
    option('rebalance.listener.args', NO_JAVA, 'arguments'),
  ],
  run: async (options) => {
    // Imported lazily, because it loads Connect.
    const { runMirrorMaker } = await import('../connect/run-mirror-maker.ts')
    return runMirrorMaker(options)
  },
}
