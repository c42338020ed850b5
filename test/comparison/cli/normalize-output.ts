import type { ToolOutcome } from '../../support/process/tool-run.ts'
import type { ToolName } from './kafka-tools.ts'

/** In an address, or in the next column of a table. */
const PORT_AFTER_HOST = /(?<=127\.0\.0\.1(?::|[ \t]+))\d+\b/g

/**
 * Normalizes a tool's output by removing the reviewed differences:
 * - Java stack traces, and our "Caused by" lines, hints and warnings;
 * - the help text, except for its first line and position;
 * - the program name and line wrapping in usage messages;
 * - the order of options and states in a message, which Java's sets randomize;
 * - the order of ACLs and their resources, and the error for a prompt without input;
 * - the order of lists that are merged from several brokers' responses;
 * - the column padding of streams-groups;
 * - IDs, timestamps and metadata log offsets, which differ between runs.
 */
export function normalizeOutput(
  outcome: ToolOutcome,
  tool: ToolName,
  isList: boolean,
): ToolOutcome {
  const isArgparse = ['cluster', 'metadata-quorum', 'transactions', 'features'].includes(tool)
  const tidy = (text: string): string => {
    const plain = inOrder(withoutTraces(withoutHelp(text), tool === 'configs'))
      .replaceAll(/(TopicId: )\S{22}/g, '$1ID')
      .trimEnd()
    if (tool === 'acls') return acls(plain)
    if (tool === 'streams-groups' && !isList)
      return plain.replaceAll(/ +$/gm, '').replaceAll(/ +/g, ' ')
    if (isArgparse) return argparse(plain, tool)
    return isList ? plain.split('\n').sort().join('\n') : plain
  }
  return { code: outcome.code, out: tidy(outcome.out), err: tidy(outcome.err) }
}

/** Replaces a port only after a host, because a duration or an offset can have the same digits. */
export function namePorts(text: string, names: ReadonlyMap<number, string>): string {
  return text.replaceAll(PORT_AFTER_HOST, (port) => names.get(Number(port)) ?? port)
}

export function withoutHelp(text: string): string {
  return text.replace(/(^|\n)Option(?: \(\* = required\))? {2,}[\s\S]*$/, '$1HELP')
}

/** Sorts lists such as `[b], [a]`, and the names that follow "Valid". */
function inOrder(text: string): string {
  const sorted = (list: string): string => list.split(', ').sort().join(', ')
  return text
    .replaceAll(/\[[\w-]+\](?:, \[[\w-]+\])+/g, sorted)
    .replaceAll(/(?<=Valid \w+ are: ).*/g, sorted)
}

/** `configs` prints only the exception. The other tools print its message first. */
export function withoutTraces(text: string, isException: boolean): string {
  const trace = /^(?:\tat |\t\.\.\. |\tSuppressed: |Caused by: | at \[Source)/
  const exception =
    /^(?:Exception in thread "main" )?(?:java|org|com|joptsimple|net)[\w.$]*(?:Exception|Error)\b/
  return text
    .replaceAll(/^warning: .*(?:, trying again|is read as 0)\n/gm, '')
    .replaceAll(/^Did you mean: .*\?\n/gm, '')
    .replaceAll(/^Exception in thread "main" joptsimple\.\w+: /gm, '')
    .split('\n')
    .filter((line) => !trace.test(line) && (isException || !exception.test(line)))
    .join('\n')
}

/** Sorts the resources, and the ACLs of each resource. */
function acls(text: string): string {
  const sorted = (list: string, separator: string): string =>
    list.split(separator).sort().join(separator)
  const tidy = text
    .replace(/(?<=ACL command: ).*(?:System\.console|Standard input ended).*/, 'NO INPUT')
    .replace(/(?<=supports operations \[).*(?=\])/, (list) => sorted(list, ', '))
    .replaceAll(/\t\(principal=.*(?:\n\t\(principal=.*)*/g, (list) => sorted(list, '\n'))
    .replace(/^(?:ACLs for principal|Did not load) .*\n/, '$&\n')
  return sorted(tidy, '\n\n')
}

/** Removes the line wrapping from a usage message. */
function argparse(text: string, tool: ToolName): string {
  return text
    .replaceAll(`kafkette ${tool}`, `kafka-${tool}`)
    .replaceAll(`kafka-${tool}.sh`, `kafka-${tool}`)
    .replace(/Did you mean:[\s\S]*$/, '')
    .replace(/usage:[\s\S]*?(?=kafka-[a-z-]+:\s+error)/, '')
    .replace(/usage:[\s\S]*$/, 'HELP')
    .replaceAll(/(?<=FinalizedVersionLevel: .*\sEpoch: )\d+/g, 'METADATA_OFFSET')
    .replaceAll(/\d+ ms ago/g, 'AGO')
    .replaceAll(/\b1[78]\d{11}\b/g, 'TIME')
    .replaceAll(/(?<=TIME *\t)\d+ *(?=\t|$)/g, 'DURATION')
    .replaceAll(/(HighWatermark|MaxFollowerLag|MaxFollowerLagTimeMs|LeaderEpoch): +-?\d+/g, '$1')
    .replaceAll(/(?<=\t)\d+ *\t-?\d+ *(?=\t)/g, 'END')
    .replaceAll(/\s+/g, '')
}
