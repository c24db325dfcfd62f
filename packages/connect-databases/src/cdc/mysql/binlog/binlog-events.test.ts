import { deflateSync } from 'node:zlib'
import { expect, it } from 'vitest'
import { hex, settingsOf, testContext } from '../../../testing/fixtures.ts'
import { BinlogCapture } from '../binlog-capture.ts'
import { parseBinlogOffset } from '../binlog-offset.ts'
import type { BinlogSession } from '../binlog-session.ts'
import { binlogSettings } from '../binlog-settings.ts'
import { ByteCursor } from '../server/byte-cursor.ts'
import { checkOffset } from '../start-position.ts'
import { parseMysqlGtid, parsePreviousGtids, parseQuery, parseRows } from './binlog-events.ts'
import { GtidSet } from './gtid-set.ts'

const UUID = '01234567-89ab-cdef-0123-456789abcdef'
const SOURCE = UUID.replaceAll('-', '')
const long = (value: number) => value.toString(16).padStart(2, '0').padEnd(16, '0')
const eventOf = (type: number, body: string) => ({
  type,
  body: hex(body),
  serverId: 7,
  timestampSeconds: 1,
  start: 4,
  end: 9,
})
const COMPRESSED = `8102 ${deflateSync('ab').toString('hex')}`

it.each([
  [23, '09 ff01 6162', 'c', true],
  [24, '09 ff01 ff00 6162', 'u', false],
  [25, '08 7f 6162', 'd', false],
  [30, '0300 00 02 ff 6162', 'c', true],
  [168, `01 01 ${COMPRESSED}`, 'd', true],
  [169, `0200 01 01 ${COMPRESSED}`, 'c', true],
])('parses rows of the event type %i', (type, body, operation, isComplete) => {
  const { cursor, ...rest } = parseRows(eventOf(type, long(1) + body))
  expect([rest, String(cursor.rest())]).toEqual([{ operation, isComplete }, 'ab'])
})

it.each([
  [
    2,
    `1f00 0000000000 01${long(4)} 0603737464 0301000100 04080008000800 6400 6162`,
    { sqlMode: 4, clientCollationId: 8 },
  ],
  [18, `0400 ${'00'.repeat(13)} 63040800 6400 6162`, { sqlMode: 0 }],
  [165, `0000 6400 ${COMPRESSED}`, { sqlMode: 0 }],
])('parses a query of the event type %i', (type, body, expected) => {
  expect(parseQuery(eventOf(type, `05000000 01000000 01 0000 ${body}`))).toEqual({
    threadId: 5,
    database: 'd',
    sql: hex('6162'),
    ...expected,
  })
})

it.each([
  ['', undefined],
  ['00000000000000', undefined],
  ['01000000000105', 5 * 2 ** 48 + 2 ** 40 + 1],
  ['01000000000080 02000000000000', 2],
])('reads the time of the original commit from %j', (times, commitMicros) => {
  expect(parseMysqlGtid(eventOf(33, `00 ${SOURCE} ${long(9)} 02 ${long(0)} ${long(1)} ${times}`))).toEqual({
    gtid: { source: UUID, sequence: 9, text: `${UUID}:9` },
    commitMicros,
  })
})

it('reads and writes a GTID set, whose ranges have an exclusive end', () => {
  const event = eventOf(35, long(1) + SOURCE + [2, 1, 4, 6, 7].map(long).join(''))
  expect(String(parsePreviousGtids(event))).toBe(`${UUID}:1-3:6-6`)
  expect(GtidSet.parse(` ${UUID.toUpperCase()}:6:2-3:1:2,\n`).toBytes()).toEqual(event.body)
  expect(
    ['1-3:6', '2', '3-4', '5-6', '1:5'].map((ranges) =>
      parsePreviousGtids(event).includes(GtidSet.parse(`${UUID}:${ranges}`)),
    ),
  ).toEqual([true, true, false, false, false])
  expect(String(GtidSet.parse('1-1-5,0-1-9,0-2-3'))).toBe('0-2-3,1-1-5')
})

it.each([
  ['fb', 251],
  ['fc0001', 256],
  ['fd000001', 65536],
  ['fe0000000001000000', 2 ** 32],
])('reads the packed integer %s', (bytes, expected) => {
  expect(new ByteCursor(hex(bytes)).packed()).toBe(expected)
})

it.each([
  [{ pos: 100 }, {}, undefined],
  [{ pos: 101 }, {}, /ends at 100/],
  [{ file: 'b.1' }, {}, /its oldest is b.2/],
  [{ gtids: `${UUID}:1-3` }, {}, `${UUID}:1-3`],
  [{ gtids: `${UUID}:1-2` }, {}, /has purged/],
  [{ gtids: `${UUID}:1-10` }, {}, /has only/],
  [{ gtids: `${UUID}:10` }, { 'gtid.source.excludes': [UUID] }, `${UUID}:1-3:10-10`],
])('checks that the server still has the offset %j with %j', async (offset, settings, expected) => {
  const query = async (sql: string) => [sql === 'SHOW BINARY LOGS' ? ['b.2', '100'] : [`${UUID}:1-9`, `${UUID}:1-3`]]
  const session = {
    tracksGtids: true,
    server: {},
    control: { query },
    capture: new BinlogCapture('mysql', settingsOf(binlogSettings, settings), testContext()),
  }
  const checked = checkOffset(
    session as unknown as BinlogSession,
    parseBinlogOffset({ file: 'b.2', pos: 4, ...offset }),
  )
  if (expected instanceof RegExp) await expect(checked).rejects.toThrow(expected)
  else expect((await checked).gtids?.toString()).toBe(expected)
})
