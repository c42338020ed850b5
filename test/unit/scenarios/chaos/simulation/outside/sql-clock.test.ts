import { describe, expect, it } from 'vitest'
import { SqlClock } from '../../../../../../scenarios/chaos/simulation/outside/sql-clock.ts'

describe("statements and the server's clock", () => {
  it.each([
    'SELECT * FROM outbox WHERE next_attempt_at <= now() FOR UPDATE SKIP LOCKED',
    'select * from "jobs" where "run_at" < CURRENT_TIMESTAMP',
    "UPDATE jobs SET locked_until = now() + interval '10 seconds' WHERE id = $1",
    'UPDATE jobs SET retry_at = DATE_ADD(NOW(3), INTERVAL ? SECOND)',
    'INSERT INTO leases VALUES ($1, now()::timestamptz + $2)',
    'INSERT INTO leases VALUES ($1) ON CONFLICT (id) DO UPDATE SET a = 1 WHERE leases.until < now()',
    'SELECT id FROM jobs WHERE due_ms < extract(epoch from clock_timestamp()) * 1000',
    'SELECT expires_at > now() AS alive FROM leases',
    'SELECT TIMESTAMPDIFF(SECOND, locked_at, UTC_TIMESTAMP()) FROM leases',
    'SELECT 1 FROM a JOIN b ON b.due < now()',
    "SELECT * FROM jobs WHERE due < 'now'::timestamptz",
    'CREATE FUNCTION due() RETURNS SETOF jobs AS $$ SELECT * FROM jobs WHERE at < now() $$',
  ])('relies on it: %s', (sql) => {
    expect(new SqlClock().isUsedBy(sql)).toBe(true)
  })

  it.each([
    'SELECT now()',
    'CREATE TABLE t (amount int CHECK (amount > 0), created_at timestamptz DEFAULT now())',
    'CREATE TABLE t (created_at timestamptz DEFAULT now(), amount int CHECK (amount > 0))',
    'CREATE TABLE t (at datetime(6) DEFAULT CURRENT_TIMESTAMP(6) ON UPDATE CURRENT_TIMESTAMP(6))',
    'INSERT INTO ledger (id, at) VALUES ($1, now()) ON CONFLICT (id) DO UPDATE SET at = now()',
    "INSERT INTO ledger SELECT $1::json->>'id', now() WHERE NOT EXISTS (SELECT 1 FROM a WHERE b > 1)",
    'UPDATE outbox SET sent_at = now(), tries = coalesce(tries, 0) + 1 WHERE id < $1',
    'UPDATE stock SET is_low = amount < 5, updated_at = NOW() WHERE id = ?',
    "SELECT 1 FROM notes WHERE text = 'now() > 1' -- WHERE at < now()",
    'SELECT 1 FROM jobs WHERE run_at < $1',
  ])('does not rely on it: %s', (sql) => {
    expect(new SqlClock().isUsedBy(sql)).toBe(false)
  })

  it("relies on it if a column with the server's time is compared with a parameter", () => {
    const clock = new SqlClock()
    expect(clock.isUsedBy('UPDATE jobs SET "locked_at" = CURRENT_TIMESTAMP')).toBe(false)
    expect(clock.isUsedBy('SELECT 1 FROM jobs WHERE locked_at IS NULL AND id > $1')).toBe(false)
    expect(clock.isUsedBy('SELECT 1 FROM jobs WHERE jobs."locked_at" < $1')).toBe(true)
  })
})
