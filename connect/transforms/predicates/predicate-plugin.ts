import type { Config, ConfigDef } from '../../../src/base/config-def.ts'
import type { Predicate, PredicatePlugin } from '../../api/plugin-types.ts'
import { CONNECT_VERSION } from '../../api/connect-version.ts'

export function predicatePlugin(
  name: string,
  config: ConfigDef,
  create: (config: Config) => Predicate,
): PredicatePlugin {
  return {
    kind: 'predicate',
    className: `org.apache.kafka.connect.transforms.predicates.${name}`,
    version: CONNECT_VERSION,
    config,
    create: (properties) => create(config.parse(properties)),
  }
}
