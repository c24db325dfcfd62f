// @ts-nocheck
import { EventEmitter } from 'node:events'
import { expect, test, vi } from 'vitest'
import { SteppedClock } from '../../testing/stub-context.ts'
import { QuerySocket } from './query-socket.ts'

function open() {
  const clock = new SteppedClock()
  const socket = Object.assign(new EventEmitter(), {
    bufferedAmount: 262_143,
    send: vi.fn(),
    close: vi.fn(),
    terminate: vi.fn(),
  })
  return { clock, socket, sink: new QuerySocket(socket, { clock, stallTimeoutMs: 50 }) }
}

test.each([
  [1000, 'x'],
  [1011, undefined],
])('sends rows and tombstones, and closes with %i', (code, reason) => {
  const { socket, sink } = open()
  sink.start({ kind: 'push', columns: [] })
  expect([sink.writeRow([], false), sink.writeRow([], true)]).toEqual([undefined, undefined])
  sink.close(code, 'x')
  expect(socket.send.mock.calls.flat()).toEqual([
    '[]',
    '{"row":{"columns":[]}}',
    '{"row":{"columns":[],"tombstone":true}}',
    '{"error":"x"}',
  ])
  expect(socket.close).toHaveBeenCalledWith(code, reason)
  socket.emit('close')
  expect(sink.signal.reason.kind).toBe('badRequest')
})

test.each([
  [49, 0],
  [50, 1],
])('a socket that is full for %i ms is terminated %i times', async (delayMs, count) => {
  const { clock, socket, sink } = open()
  socket.bufferedAmount++
  sink.start({ kind: 'print', columns: [] })
  const waiting = sink.writeLine('a')
  clock.advance(delayMs)
  const [[frame, onSent]] = socket.send.mock.calls
  onSent()
  await waiting
  clock.advance(50)
  expect([frame, socket.terminate.mock.calls.length]).toEqual(['"a"', count])
})
