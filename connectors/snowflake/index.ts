// Sessions and settings, for code that reads the tables of a Snowflake sink.
export type { Connection, Driver } from './driver-types.ts'
export { driverEnvironment, Session, SnowflakeError } from './session.ts'
export { readVersion3, readVersion4 } from './snowflake-settings.ts'
export { loginOf } from './snowflake-task.ts'
