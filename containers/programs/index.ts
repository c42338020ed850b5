// The programs that a container's script can call, and what the commands need to add Kafka's tools.
export {
  UnsupportedCall,
  type ClusterChange,
  type ContainerProgram,
  type ProgramCall,
  type SuperUser,
} from '../model/program.ts'
export { findFile, readMapping } from './files.ts'
export { Flags, splitPair } from './flags.ts'
export { curl } from './http/curl.ts'
export { basicAuthorization, parseUrl } from './http/transfer.ts'
export { wget } from './http/wget.ts'
export { asSuperUser, hasAuthorizer, NO_AUTHORIZER, superUserProperties } from './kafka/clients.ts'
export { kcat } from './kafka/kcat.ts'
export {
  BrokerUnreachable,
  findZooKeeper,
  openSocket,
  requireBroker,
  withClientPorts,
} from './network.ts'
export {
  consumeForever,
  defineProgram,
  ProgramExit,
  unsupported,
  type ProgramOutcome,
} from './outcome.ts'
export { rpk } from './rpk/rpk.ts'
export {
  awaitReady,
  dockerize,
  netcat,
  parseDurationMs,
  waitFor,
  waitForAll,
  waitForIt,
  waitForPort,
} from './wait/wait-helpers.ts'
