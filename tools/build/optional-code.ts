// The code that a default cluster does not run. The build moves each feature into a script that is
// loaded, synchronously, when other code first reads one of its exports. The sources import it as
// usual. See docs/decisions/0038-optional-code.md.

/** Globs of source files by feature. A file belongs to the first feature that matches it. */
export const OPTIONAL_CODE: Readonly<Record<string, readonly string[]>> = {
  authorizer: ['broker/authorizer/{access-audit,acl-rules,authorizer}.ts'],
  'consumer-groups': ['broker/group/{assignors,consumer}/*'],
  'streams-groups': ['broker/group/streams/*'],
  'java-patterns': ['src/base/patterns/*'],
}
