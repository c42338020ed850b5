// Returns the results and errors of better-sqlite3's API, which must be the same in a simulation.
const { inspect } = require('node:util')
const Database = require('better-sqlite3')

module.exports = function describeApi(file) {
  const log = []
  const db = new Database(file, { verbose: (sql) => log.push(sql) })
  const select = () => db.prepare('SELECT id, name, data, id + 0.5 AS half FROM items ORDER BY id')
  const insert = (...values) => db.prepare('INSERT INTO items VALUES (?, ?, ?)').run(...values)
  const insertAll = db.transaction((...ids) => ids.map((id) => insert(id, `item ${id}`, null)))

  const steps = [
    () => db.pragma('journal_mode = WAL'),
    () => db.pragma('foreign_keys', { simple: true }),
    () =>
      db.exec(`DROP TABLE IF EXISTS items; DROP TABLE IF EXISTS audit; -- a comment; with 'quotes
        CREATE TABLE items (id INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, data BLOB);
        CREATE TABLE audit ("a;b" TEXT);;
        CREATE /* ; */ TRIGGER note AFTER INSERT ON items BEGIN
          INSERT INTO audit VALUES (CASE WHEN 1 THEN 'x; END;' END); SELECT 1;
        END; SELECT 2`).name === file,
    () => insert(1, 'one', Buffer.from([0, 255])),
    () => insert(2n ** 62n, 'large', null),
    () => [select().all(), select().pluck().all(), select().raw().get(), select().expand().get()],
    () => [select().safeIntegers().all(), select().columns(), [...select().iterate()]],
    () => Object.entries(select()).map(([key, value]) => [key, typeof value]),
    () => db.prepare('SELECT @a AS a, :b AS b, ? AS c').bind(3, { a: 1n, b: 'b' }).get(),
    () => insert(1, 'again', null),
    () => insert(3, 'one', null),
    () => insert(3, null, null),
    () => insert(3, true, null),
    () => insert(3),
    () => db.prepare('SELECT 1; SELECT 2'),
    () => db.prepare('SELECT "missing"'),
    () => db.prepare(1),
    () => db.exec(1),
    () => db.exec('INSERT INTO audit VALUES (1); NONSENSE; INSERT INTO audit VALUES (2)'),
    () => db.prepare('DELETE FROM items').all(),
    () => insertAll.immediate(4, 5),
    () => insertAll(6, 4),
    () => db.transaction(() => [db.inTransaction, attempt(() => insertAll(7, 4)), insertAll(8)])(),
    () =>
      db
        .function('twice', (n) => 2 * n)
        .prepare('SELECT twice(4)')
        .pluck()
        .get(),
    () => db.prepare("SELECT date('2020-02-28', '+2 days'), unixepoch('2020-01-01')").raw().get(),
    () => {
      for (const row of select().iterate()) insert(row.id + 10, 'during a read', null)
    },
    () =>
      db
        .defaultSafeIntegers()
        .prepare('SELECT count(*), (SELECT count(*) FROM audit) FROM items')
        .get(),
    () => new Database(file, { readonly: true }).exec('DELETE FROM items'),
    () => new Database('missing.db', { fileMustExist: true }),
    () => new Database('missing/file.db'),
    () => new Database(':memory:').prepare('SELECT 1 AS one').get(),
    () => [db.close().open, db.close().memory, log],
    () => select(),
  ]
  return steps.map((step) => inspect(attempt(step), { depth: null, maxArrayLength: null }))
}

function attempt(step) {
  try {
    return step()
  } catch (error) {
    return [error.name, error.code, error.message, error instanceof Database.SqliteError]
  }
}
