import type { ArgumentSpec, ArgumentTool } from '../options/argument-parser.ts'

const DRY_RUN: ArgumentSpec = { names: ['--dry-run'], description: 'Only say what would be done.' }
const FEATURE: ArgumentSpec = {
  names: ['--feature'],
  description: 'The feature and its level, as feature=level; may be repeated.',
  type: 'String',
}
const RELEASE: ArgumentSpec = {
  names: ['--release-version'],
  description: 'All features as in a new cluster of this release.',
  type: 'String',
}
const METADATA: ArgumentSpec = {
  names: ['--metadata'],
  description: 'DEPRECATED: the release whose metadata.version is meant.',
  type: 'String',
}
const UNSAFE: ArgumentSpec = {
  names: ['--unsafe'],
  description: 'Even if metadata may be lost.',
}

export const FEATURES_TOOL: ArgumentTool = {
  name: 'features',
  about: 'This tool manages feature flags in Kafka.',
  isNoneAllowed: true,
  oneOf: [
    {
      names: ['--bootstrap-server'],
      description: 'host:port of one or more brokers, with commas.',
      type: 'String',
    },
    {
      names: ['--bootstrap-controller'],
      description: 'host:port of one or more controllers, with commas.',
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
      description: 'Describe the levels that are in force.',
      oneOf: [],
      options: [
        { names: ['--node-id'], description: 'Ask this node; default: any.', type: 'Integer' },
      ],
    },
    {
      name: 'upgrade',
      description: 'Raise the levels of features.',
      oneOf: [],
      options: [METADATA, RELEASE, FEATURE, DRY_RUN],
    },
    {
      name: 'downgrade',
      description: 'Lower the levels of features.',
      oneOf: [],
      options: [METADATA, RELEASE, FEATURE, UNSAFE, DRY_RUN],
    },
    {
      name: 'disable',
      description: 'Turn features off: the same as level 0.',
      oneOf: [],
      options: [{ ...FEATURE, description: 'The feature; may be repeated.' }, UNSAFE, DRY_RUN],
    },
    {
      name: 'version-mapping',
      description: 'Show the features of a release; default: the newest.',
      oneOf: [],
      options: [{ ...RELEASE, description: 'The release, such as 4.0 or 4.0-IV3.' }],
    },
    {
      name: 'feature-dependencies',
      description: 'Show what a level of a feature needs.',
      oneOf: [],
      options: [{ ...FEATURE, isRequired: true }],
    },
  ],
}
