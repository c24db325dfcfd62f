import { PassThrough } from 'node:stream'
import { expect, it, vi } from 'vitest'
import { hex } from '../../../testing/fixtures.ts'
import { PacketReader } from '../server/packet-reader.ts'
import type { ServerConnection } from '../server/server-connection.ts'
import { BinlogStream, type DumpRequest } from './binlog-stream.ts'
import { GtidSet } from './gtid-set.ts'
import { isStreamed } from './transaction-payload.ts'

function packet(type: number, end: number, body: Buffer = Buffer.alloc(1), seconds = 1): Buffer {
  const header = Buffer.alloc(20)
  header.writeUInt32LE(seconds, 1)
  header[5] = type
  for (const [index, value] of [7, 19 + body.length, end].entries()) header.writeUInt32LE(value, 6 + 4 * index)
  return Buffer.concat([header, body])
}

/** Opens a stream without checksums, whose server sends these packets and then falls silent. */
async function open(packets: (Buffer | null)[], request: Partial<DumpRequest> = {}) {
  const connection = {
    query: vi.fn(async (_sql: string) => [['NONE']]),
    send: vi.fn(),
    nextRow: () => packets.shift(),
    nextPart: () => null,
    wait: async () => packets.length > 0,
  }
  const stream = await BinlogStream.open(connection as unknown as ServerConnection, {
    isMariadb: false,
    serverId: 9,
    file: 'a',
    position: 100,
    gtids: undefined,
    silenceMaxMs: 0,
    ...request,
  })
  return { stream, connection }
}

it.each([
  [{}, '12 64000000 0000 09000000 61'],
  [{ isMariadb: true, gtids: GtidSet.parse('0-1-5') }, '12 04000000 0200 09000000'],
  [{ gtids: new GtidSet() }, '1e 0400 09000000 00000000 0400000000000000 08000000 0000000000000000'],
])('requests the binlog: %#', async (request, expected) => {
  expect((await open([], request)).connection.send).toHaveBeenCalledWith(hex(expected))
})

it('follows positions through heartbeats, events without a position, a file above 4 GiB and a new file', async () => {
  const rotate = (name: string) => packet(4, 0, hex(`0400000000000000 ${name}`), 0)
  const { stream } = await open([
    rotate('62'),
    rotate('62'),
    packet(27, 50),
    packet(41, 60),
    packet(16, 0),
    packet(16, 0, hex(''), 0),
    packet(15, 0, Buffer.alloc(5)),
    packet(16, 2 ** 32 - 10),
    packet(16, 10),
    rotate('63'),
    null,
  ])
  expect(Array.from({ length: 6 }, () => stream.next()!.end)).toEqual([4, 4, 80, 80, 80, 2 ** 32 - 10])
  expect(stream.next()).toEqual({
    type: 16,
    timestampSeconds: 1,
    serverId: 7,
    start: 2 ** 32 - 10,
    end: 2 ** 32 + 10,
    body: hex('00'),
  })
  expect([stream.hasChangedFile, stream.next()!.end, stream.hasChangedFile, stream.file]).toEqual([false, 4, true, 'c'])
  expect(() => stream.next()).toThrow(expect.objectContaining({ kind: 'transient' }))
})

it('counts as silent only while a heartbeat is overdue', async () => {
  const packets: Buffer[] = []
  const { stream } = await open(packets, { silenceMaxMs: 60_000 })
  const isSilentAfter = (waitMs: number) => stream.wait(waitMs).then(() => stream.isSilent)
  expect([await isSilentAfter(16_000), await isSilentAfter(4_000)]).toEqual([false, true])
  packets.push(packet(27, 0))
  expect(await isSilentAfter(1)).toBe(false)
})

it('asks for heartbeats, and gives up after an unbroken silence', async () => {
  const packets: Buffer[] = []
  const { stream, connection } = await open(packets, { silenceMaxMs: 1000 })
  expect(connection.query.mock.calls[0]![0]).toContain('@master_heartbeat_period = 250000000,')
  await stream.wait(1000)
  packets.push(packet(27, 0))
  expect([await stream.wait(1000), stream.next(), await stream.wait(1000)]).toEqual([true, undefined, false])
  await expect(stream.wait(1)).rejects.toMatchObject({ kind: 'transient' })
  expect(await (await open([])).stream.wait(1e9)).toBe(false)
})

it.each([
  ['020101 00', packet(16, 0, hex('')).subarray(1), { type: 16, end: 200 }],
  ['020101 00', packet(16, 0).subarray(1, -1), /cannot be decompressed/],
  ['020101 00', Buffer.alloc(19), /cannot be decompressed/],
  ['020100 00', Buffer.alloc(19), /cannot be decompressed/],
  ['020100 0304fdffffff 010120 00', Buffer.alloc(32), /cannot be decompressed/],
  ['020100 0304fdffffff 010120 00', hex('28b52ffd 0078'), /is truncated/],
])('reads a transaction payload with the header %s: %#', async (header, content, expected) => {
  const { stream } = await open([packet(40, 200, Buffer.concat([hex(header), content]))])
  const read = async () => stream.next() ?? ((await stream.wait(0)) && stream.next())
  if (expected instanceof RegExp) await expect(read()).rejects.toThrow(expected)
  else expect(await read()).toMatchObject(expected)
})

it.each([
  ['00', '010080', '0078', true],
  ['00', '000080', '0078', false],
  ['01', '010080', '0078', false],
  ['00', '010080', '2078', false],
  ['00', '010080', '0080', false],
])('streams only a large zstd payload with a window of up to 32 MiB: %#', (codec, size, frame, expected) => {
  expect(isStreamed(hex(`0201${codec} 0304fd${size} 00 28b52ffd ${frame}`))).toBe(expected)
})

it('joins the pieces of a packet, pauses a socket that is a megabyte ahead, and reports its first failure', async () => {
  const socket = new PassThrough()
  const reader = new PacketReader(socket)
  for (const byte of hex('02000000 6162')) {
    expect(reader.next()).toBeUndefined()
    const waiting = reader.wait(0)
    socket.emit('data', Buffer.of(byte))
    expect([await waiting, socket.isPaused()]).toEqual([true, false])
  }
  expect([reader.next(), await reader.wait(1)]).toEqual([hex('6162'), false])
  for (let count = 0; count < 4; count += 1) socket.emit('data', Buffer.concat([hex('fcff0300')], 2 ** 18))
  expect([1, 2, 3].map(() => reader.next() && socket.isPaused())).toEqual([true, true, false])
  const waiting = reader.wait(0)
  socket.destroy(new Error('reset'))
  await waiting
  await expect(reader.wait(0)).rejects.toMatchObject({ kind: 'transient', message: expect.stringContaining('reset') })
})
