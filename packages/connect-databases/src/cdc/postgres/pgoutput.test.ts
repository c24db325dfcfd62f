import { expect, it } from 'vitest'
import { expectOutcome, hex, settingsOf } from '../../testing/fixtures.ts'
import { cdcSettings } from './cdc-settings.ts'
import { decodeMessage, encodeStatus, formatLsn, parseLsn } from './pgoutput.ts'
import type { Session } from './session.ts'
import { momentOf, sourceOf } from './source-info.ts'
import { WalProbe } from './wal-probe.ts'

const long = (value: number) => value.toString(16).padStart(16, '0')
const data = (letter: string, body = '') =>
  `77 ${long(1)} ${long(0)} ${long(0)} ${letter.charCodeAt(0).toString(16)} ${body}`

it.each([
  [`6b ${long(1)} ${long(1)} 00`, { kind: 'keepalive', lsn: 1n, wantsReply: false }],
  [`6b ${long(1)} ${long(0)} 01`, { kind: 'keepalive', lsn: 1n, wantsReply: true }],
  [
    data('B', `${long(2)} ${long(3)} 00000004`),
    { kind: 'begin', lsn: 1n, commitLsn: 2n, commitUs: Date.UTC(2000, 0) * 1000 + 3, id: 4 },
  ],
  [data('C', `00 ${long(2)} ${long(3)} ${long(4)}`), { kind: 'commit', endLsn: 3n }],
  [
    data('U', '00000005 4b 0001 740000000161 4e 0003 6e 75 7400000002c3a9'),
    { kind: 'u', lsn: 1n, oid: 5, before: ['a'], after: [null, undefined, 'é'] },
  ],
  [data('T', '00000002 00 00000005 00000006'), { kind: 't', lsn: 1n, oids: [5, 6] }],
  [data('M', `01 ${long(2)} 00 00000001 ff`), { kind: 'm', lsn: 2n, prefix: '', content: hex('ff') }],
  [data('M', `01 ${long(2)} 61`), /truncated/],
  [data('I', '00000005 4e 0001 740000000261'), /truncated/],
  [data('O'), undefined],
  [data('Y'), undefined],
  [data('Z'), /unknown type "Z"/],
])('decodes a replication message: %#', (bytes, expected) => {
  expectOutcome(() => decodeMessage(hex(bytes)), expected)
})

it('encodes a status update, and converts positions beyond 4 GiB', () => {
  expect(encodeStatus(2n, 1n, Date.UTC(2000, 0) + 1, true)).toEqual(hex(`72 ${[2, 1, 1, 1000].map(long).join('')} 01`))
  expect([parseLsn('1A/B374D848'), formatLsn(0x1ab374d848n)]).toEqual([0x1ab374d848n, '1A/B374D848'])
})

it('gives the time in three units, and the previous commit in the sequence', () => {
  const source = (previous?: bigint) =>
    sourceOf(settingsOf(cdcSettings), momentOf(null, 1_234_567, 9, previous), { schema: 's', name: 't' }, 7)
  expect(source(5n)).toMatchObject({ ts_ms: 1234, ts_us: 1_234_567, ts_ns: 1_234_567_000n, sequence: '["5","7"]' })
  expect(source().sequence).toBe('[null,"7"]')
})

it.each([
  ['5:9:5,7', 6, true],
  ['5:9:5,7', 7, false],
  ['5:9:', 9, false],
  ['4294967297:4294967299:4294967297', 1, false],
  ['4294967299:4294967299:', 2 ** 32 - 1, true],
])('decides whether the snapshot %s shows the commit %i', async (snapshot, id, expected) => {
  const probe = new WalProbe({ client: { rows: async () => [[snapshot]] } } as unknown as Session)
  for (const one of [id, 2]) probe.noteCommit(one)
  expect([await probe.isVisible(), await probe.isVisible()]).toEqual([expected, expected])
})
