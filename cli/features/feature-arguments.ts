import { argument, type ArgumentSpec, type ArgumentTool } from '../options/argument-parser.ts'

const DRY_RUN: ArgumentSpec = { names: ['--dry-run'], description: 'Validate without applying.' }
const FEATURE = argument(
  '--feature',
  'String',
  'The feature and its level, as feature=level; may be repeated.',
)
const RELEASE = argument(
  '--release-version',
  'String',
  'Set every feature to its default level in this release.',
)
const METADATA = argument(
  '--metadata',
  'String',
  'DEPRECATED: set metadata.version to that of this release.',
)
const UNSAFE: ArgumentSpec = {
  names: ['--unsafe'],
  description: 'Proceed even if metadata may be lost.',
}

export const FEATURES_TOOL: ArgumentTool = {
  name: 'features',
  about: 'This tool manages feature flags in Kafka.',
  isNoneAllowed: true,
  oneOf: [
    argument('--bootstrap-server', 'String', 'Comma-separated host:port of one or more brokers.'),
    argument(
      '--bootstrap-controller',
      'String',
      'Comma-separated host:port of one or more controllers.',
    ),
  ],
  options: [argument('--command-config', 'String', 'A properties file for the admin client.')],
  subcommands: [
    {
      name: 'describe',
      description: 'Show the supported and finalized feature levels.',
      options: [argument('--node-id', 'Integer', 'Node to query (default: any).')],
    },
    {
      name: 'upgrade',
      description: 'Raise feature levels.',
      options: [METADATA, RELEASE, FEATURE, DRY_RUN],
    },
    {
      name: 'downgrade',
      description: 'Lower feature levels.',
      options: [METADATA, RELEASE, FEATURE, UNSAFE, DRY_RUN],
    },
    {
      name: 'disable',
      description: 'Disable features by setting them to level 0.',
      options: [{ ...FEATURE, description: 'Feature name; may be repeated.' }, UNSAFE, DRY_RUN],
    },
    {
      name: 'version-mapping',
      description: 'Show the feature levels of a release (default: the latest).',
      options: [{ ...RELEASE, description: 'The release, such as 4.0 or 4.0-IV3.' }],
    },
    {
      name: 'feature-dependencies',
      description: 'Show the dependencies of a feature level.',
      options: [{ ...FEATURE, isRequired: true }],
    },
  ],
}
