import { flag, option, type OptionSpec, type ParsedOptions } from '../options/option-parser.ts'
import { forbidTogether } from '../options/option-rules.ts'
import { UsageError } from '../tool-errors.ts'

export const ACL_OPTIONS: readonly OptionSpec[] = [
  option('bootstrap-server', 'host:port of one or more brokers.', 'server to connect to'),
  option(
    'bootstrap-controller',
    'host:port of one or more controllers.',
    'controller to connect to',
  ),
  option('command-config', 'A properties file for the admin client.', 'command-config', {
    kind: 'optional',
  }),
  flag('add', 'Add ACLs.'),
  flag('remove', 'Remove ACLs. Without a principal, remove all ACLs of the resources.'),
  flag('list', 'List the ACLs of the given resources, or all ACLs.'),
  option('topic', "A topic, or '*' for all topics.", 'topic'),
  option('group', "A group, or '*' for all groups.", 'group'),
  flag('cluster', 'Select the cluster resource.'),
  option('transactional-id', "A transactional ID, or '*' for all of them.", 'transactional-id'),
  option('delegation-token', "A delegation token, or '*' for all tokens.", 'delegation-token'),
  option(
    'user-principal',
    'A user as the resource of CreateTokens or DescribeTokens.',
    'user-principal',
  ),
  option(
    'resource-pattern-type',
    "How resource names match. --list and --remove also accept 'any' (this exact name with either " +
      "type) and 'match' (every ACL that applies to this name, including wildcards and prefixes).",
    'ANY|MATCH|LITERAL|PREFIXED',
    { defaultValue: 'LITERAL' },
  ),
  option(
    'operation',
    'Read, Write, Create, Delete, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, ' +
      'IdempotentWrite, CreateTokens, DescribeTokens, TwoPhaseCommit or All.',
    '',
    { defaultValue: 'All' },
  ),
  option(
    'allow-principal',
    "A principal to allow, such as User:alice. 'User:*' matches all users.",
    'allow-principal',
  ),
  option('deny-principal', 'A principal to deny. DENY overrides ALLOW.', 'deny-principal'),
  option('allow-host', 'An IP address for --allow-principal. Default: all.', 'allow-host'),
  option('deny-host', 'An IP address for --deny-principal. Default: all.', 'deny-host'),
  option('principal', 'With --list: show only the ACLs of this principal.', 'principal', {
    kind: 'optional',
  }),
  flag(
    'producer',
    'Select Write, Describe and Create on the topics, and Write and Describe on the transactional IDs.',
  ),
  flag('idempotent', 'With --producer: also select IdempotentWrite on the cluster.'),
  flag('consumer', 'Select Read and Describe on the topics, and Read on the groups.'),
  flag('force', 'Remove without asking for confirmation.'),
]

/** Throws `UsageError` for the first invalid combination, in the order of Kafka's tool. */
export function checkAclOptions(options: ParsedOptions): void {
  const has = (name: string): boolean => options.has(name)
  if (has('bootstrap-server') === has('bootstrap-controller')) {
    const count = has('bootstrap-server') ? 'Only one' : 'One'
    throw new UsageError(
      `${count} of --bootstrap-server or --bootstrap-controller must be specified`,
    )
  }
  if (['add', 'remove', 'list'].filter(has).length !== 1) {
    throw new UsageError('Command must include exactly one action: --list, --add, --remove. ')
  }
  const entryOptions = ['allow-host', 'allow-principal', 'deny-host', 'deny-principal']
  forbidTogether(options, 'list', ['producer', 'consumer', ...entryOptions])
  forbidTogether(options, 'producer', ['operation', 'deny-principal', 'deny-host'])
  forbidTogether(options, 'consumer', ['operation', 'deny-principal', 'deny-host'])
  if (has('principal') && !has('list')) {
    throw new UsageError('The --principal option is only available if --list is set')
  }
  if (has('producer') && !has('topic')) {
    throw new UsageError('With --producer you must specify a --topic')
  }
  if (has('idempotent') && !has('producer')) {
    throw new UsageError('The --idempotent option is only available if --producer is set')
  }
  const hasOtherResource = !has('producer') && (has('cluster') || has('transactional-id'))
  if (has('consumer') && (!has('topic') || !has('group') || hasOtherResource)) {
    throw new UsageError(
      'With --consumer you must specify a --topic and a --group and no --cluster or ' +
        '--transactional-id option should be specified.',
    )
  }
}
