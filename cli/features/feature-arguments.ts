import type { ArgumentSpec, ArgumentTool } from '../options/argument-parser.ts'

const DRY_RUN: ArgumentSpec = { names: ['--dry-run'], description: 'Validate without applying.' }
const FEATURE: ArgumentSpec = {
  names: ['--feature'],
  description: 'The feature and its level, as feature=level; may be repeated.',
  type: 'String',
}
const RELEASE: ArgumentSpec = {
  names: ['--release-version'],
  description: 'Set every feature to its default level in this release.',
  type: 'String',
}
const METADATA: ArgumentSpec = {
  names: ['--metadata'],
  description: 'DEPRECATED: set metadata.version to that of this release.',
  type: 'String',
}
const UNSAFE: ArgumentSpec = {
  names: ['--unsafe'],
  description: 'Proceed even if metadata may be lost.',
}

export const FEATURES_TOOL: ArgumentTool = {
  name: 'features',
  about: 'This tool manages feature flags in Kafka.',
  isNoneAllowed: true,
  oneOf: [
    {
      names: ['--bootstrap-server'],
      description: 'Comma-separated host:port of one or more brokers.',
      type: 'String',
    },
    {
      names: ['--bootstrap-controller'],
      description: 'Comma-separated host:port of one or more controllers.',
      type: 'String',
    },
  ],
  options: [
    {
      names: ['--command-config'],
      description: 'A properties file for the admin client.',
      type: 'String',
    },
  ],
  subcommands: [
    {
      name: 'describe',
      description: 'Show the supported and finalized feature levels.',
      oneOf: [],
      options: [
        { names: ['--node-id'], description: 'Node to query (default: any).', type: 'Integer' },
      ],
    },
    {
      name: 'upgrade',
      description: 'Raise feature levels.',
      oneOf: [],
      options: [METADATA, RELEASE, FEATURE, DRY_RUN],
    },
    {
      name: 'downgrade',
      description: 'Lower feature levels.',
      oneOf: [],
      options: [METADATA, RELEASE, FEATURE, UNSAFE, DRY_RUN],
    },
    {
      name: 'disable',
      description: 'Disable features by setting them to level 0.',
      oneOf: [],
      options: [{ ...FEATURE, description: 'Feature name; may be repeated.' }, UNSAFE, DRY_RUN],
    },
    {
      name: 'version-mapping',
      description: 'Show the feature levels of a release (default: the latest).',
      oneOf: [],
      options: [{ ...RELEASE, description: 'The release, such as 4.0 or 4.0-IV3.' }],
    },
    {
      name: 'feature-dependencies',
      description: 'Show the dependencies of a feature level.',
      oneOf: [],
      options: [{ ...FEATURE, isRequired: true }],
    },
  ],
}
