// The part of snowflake-sdk that we use. It is declared here, so that building and type-checking do
// not need the driver, which has 180 dependencies. `npm run test:connectors` runs the real one.

export interface Driver {
  configure(options: { readonly logLevel: 'OFF' }): void
  createConnection(options: object): SnowflakeConnection
}

export interface SnowflakeConnection {
  connect(done: (error: Error | undefined, connection: SnowflakeConnection) => void): void
  execute(statement: {
    readonly sqlText: string
    readonly binds: readonly unknown[]
    readonly rowMode: 'array'
    readonly complete: (error: Error | undefined, statement: unknown, rows?: unknown[][]) => void
  }): void
  destroy(done: (error: Error | undefined) => void): void
}
