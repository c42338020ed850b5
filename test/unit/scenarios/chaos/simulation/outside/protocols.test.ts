import { describe, expect, it } from 'vitest'
import { describeSql } from '../../../../../../scenarios/chaos/simulation/outside/messages.ts'
import {
  createSplitter,
  protocolOf,
} from '../../../../../../scenarios/chaos/simulation/outside/protocols.ts'
import { encodeCommand } from '../../../../../../scenarios/chaos/simulation/outside/redis.ts'

const postgres = (type: string, body = '') =>
  `${type}\0\0\0${String.fromCharCode(body.length + 4)}${body}`
const mysql = (sequence: number, body: string) =>
  String.fromCharCode(body.length, 0, 0, sequence) + body

describe('protocolOf', () => {
  it.each([
    ['postgresql://app:secret@db/shop?sslmode=disable', 'postgres'],
    ['mariadb://db', 'mysql'],
    ['REDIS://db', 'redis'],
    ['http://api/?ssl=true', 'http'],
    ['redis:6379', null],
    ['[::1]:5432', null],
  ])('reads %s', (address, protocol) => {
    expect(protocolOf(address)).toBe(protocol)
  })

  it.each([
    'https://api',
    'rediss://:secret@db',
    'postgres://db?sslmode=require',
    'mongodb://a:secret@db',
  ])('rejects %s without quoting it', (address) => {
    expect(() => protocolOf(address)).toThrow(/^(?!.*secret).*run in real time/)
  })
})

describe('createSplitter', () => {
  it.each([
    {
      protocol: 'postgres',
      sent: [
        postgres('', '\0\x03\0\0user\0app\0\0'),
        postgres('p', 'secret\0'),
        postgres('P', 's\0CALL pay($1)\0\0\0') + postgres('H'),
        postgres('B', '\0s\0\0\0\0\x01\0\0\0\x02o7\0\0') +
          postgres('E', '\0\0\0\0\0') +
          postgres('S'),
      ],
      expected: ['log in: ', null, null, 'CALL pay($1): o7'],
    },
    {
      protocol: 'mysql',
      sent: [
        mysql(1, '\0\x02\0\0app\0secret'),
        mysql(0, "\x16CALL pay(?, '?')"),
        mysql(0, '\x16SELECT 1'),
        mysql(0, '\x17\x01\0\0\0\0\x01\0\0\0\0\x01\x02\0\xfe\xff'),
      ],
      expected: ['log in: ', null, null, "CALL pay(?, '?'): -2"],
    },
    {
      protocol: 'redis',
      sent: [encodeCommand('auth', 'secret'), encodeCommand('set', 'k', 'a\r\nb')].map(String),
      expected: ['log in: ', 'SET k: k a\r\nb'],
    },
    {
      protocol: 'http',
      sent: [
        'POST /orders/123 HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n1\r\nb\r\n0\r\n\r\n',
        'PUT /?id=7 HTTP/1.1\r\nAuthorization: secret\r\ncontent-length: 1\r\n\r\nx',
      ],
      expected: ['POST /orders/123: ab', 'PUT /: id=7 x'],
    },
  ])('splits $protocol at any chunk size', ({ sent, expected }) => {
    const stream = Buffer.from(sent.join(''), 'latin1')
    for (let size = 1; size <= stream.length; size += 1) {
      const splitter = createSplitter(null)
      const messages = []
      for (let at = 0; at < stream.length; at += size)
        messages.push(...splitter.push(stream.subarray(at, at + size)))

      expect(messages.map(({ bytes }) => bytes.toString('latin1'))).toEqual(sent)
      expect(
        messages.map(({ request }) => request && `${request.summary}: ${request.data}`),
      ).toEqual(expected)
    }
  })

  it('passes another protocol through', () => {
    const splitter = createSplitter('postgres')
    const bytes = encodeCommand('PING')
    expect(splitter.push(bytes)).toEqual([{ bytes, request: null }])
    expect(splitter.error?.message).toContain('the service uses redis')
  })
})

describe('describeSql', () => {
  it.each([
    ["/* insert */ SELECT 'delete' FROM t FOR UPDATE;", false],
    ['BEGIN', false],
    ['COMMIT', true],
    ['WITH moved AS (DELETE FROM t RETURNING *) SELECT 1', true],
    ['SELECT 1; TRUNCATE t', true],
  ])('decides whether %s writes', (sql, isWrite) => {
    expect(describeSql(sql).isWrite).toBe(isWrite)
  })
})
