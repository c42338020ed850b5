import type { ConfigProblem } from '../../src/base/errors.ts'

/** Another vendor's class may exist in production. An unknown one in Confluent's packages is a typo. */
const AVAILABLE_ELSEWHERE = /^(?!io\.confluent\.)[\w$]+(?:\.[\w$]+)+$|\.hdfs3?\.orc\.OrcFormat$/

/** The problem with a format, partitioner or extractor class that Kafkette does not have. */
export function unknownClassProblem(className: unknown, message: string): ConfigProblem {
  return { kind: AVAILABLE_ELSEWHERE.test(String(className)) ? 'unsupported' : undefined, message }
}
