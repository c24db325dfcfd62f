// @ts-nocheck
import { EventEmitter } from 'node:events'
import { expect, test, vi } from 'vitest'
import { SteppedClock } from '../../testing/stub-context.ts'
import { QueryResponse } from './query-response.ts'
import { chooseFormat, DELIMITED, KSQL_JSON } from './result-formats.ts'

const columns = [{ name: 'A', type: { kind: 'STRING' }, role: 'value' }]

function open(kind, type = KSQL_JSON, destroyed = false) {
  const clock = new SteppedClock()
  const raw = Object.assign(new EventEmitter(), {
    req: { socket: { destroyed } },
    headersSent: false,
    hasRoom: true,
    chunks: [],
    flushHeaders: vi.fn(),
    writeHead: vi.fn(() => Object.assign(raw, { headersSent: true })),
    write: (chunk) => raw.chunks.push(chunk) && raw.hasRoom,
    end: (chunk) => raw.chunks.push(chunk),
    destroy: vi.fn(() => raw.emit('close')),
  })
  const response = new QueryResponse(raw, chooseFormat('query-stream', type), { clock, stallTimeoutMs: 50 })
  void response.start({ kind, queryId: 'q', columns })
  return { clock, raw, response }
}

test('a short result leaves in one piece, with its length in bytes', () => {
  const { clock, raw, response } = open('pull', 'application/json')
  const { signal } = response
  void response.writeRow(['é'], false)
  void response.writeRow(['deleted'], true)
  response.end()
  response.end()
  clock.advance(0)
  raw.emit('close')
  const body = '[{"queryId":"q","columnNames":["A"],"columnTypes":["STRING"]},["é"]]'
  expect([raw.chunks, signal.aborted]).toEqual([[body], false])
  expect(raw.writeHead.mock.calls).toEqual([
    [
      200,
      { 'content-type': 'application/json', 'x-content-type-options': 'nosniff', 'content-length': body.length + 1 },
    ],
  ])
})

test.each([
  ['push', KSQL_JSON, ['\n']],
  ['print', DELIMITED, ['\n']],
  ['push', DELIMITED, []],
  ['pull', KSQL_JSON, []],
])('a %s query in %s sends %j after each idle second', (kind, type, keepAlive) => {
  const { clock, raw, response } = open(kind, type)
  const take = (delayMs) => {
    clock.advance(delayMs)
    clock.advance(0)
    return raw.chunks.splice(0)
  }
  expect(take(0)).toHaveLength(kind === 'print' ? 0 : 1)
  expect(raw.flushHeaders).toHaveBeenCalledOnce()
  expect([take(999), take(1)]).toEqual([[], keepAlive])
  void (kind === 'print' ? response.writeLine('a') : response.writeRow(['a'], false))
  expect([take(0).length, take(1000), take(1000)]).toEqual([1, [], keepAlive])
  response.end()
  expect(clock.timers.size).toBe(0)
})

test.each([
  ['push', KSQL_JSON, '{"errorMessage":{"a":1}}]'],
  ['push', DELIMITED, '{"a":1}\n'],
  ['print', DELIMITED, '{"a":1}\n'],
  ['pull', 'application/json', ',{"a":1}]'],
])('the error of a %s query in %s is in the body only if the status was sent', (kind, type, last) => {
  for (const hasStarted of [false, true]) {
    const { clock, raw, response } = open(kind, type)
    if (hasStarted) clock.advance(0)
    expect(response.fail(() => ({ a: 1 }))).toBe(hasStarted)
    clock.advance(0)
    expect([raw.chunks.at(-1), clock.timers.size]).toEqual([hasStarted ? last : undefined, 0])
  }
})

test('a client that has left gets nothing', () => {
  const { clock, raw, response } = open('push', KSQL_JSON, true)
  clock.advance(0)
  response.end()
  expect([response.signal.reason.kind, response.fail(), raw.chunks]).toEqual(['badRequest', true, []])
})

test.each(['drain', 'finish', 'timeout'])('a query waits for a full connection until its %s', async (event) => {
  const { clock, raw, response } = open('print', DELIMITED)
  const { signal } = response
  raw.hasRoom = false
  expect(response.writeLine('x'.repeat(32_766))).toBeUndefined()
  const waiting = response.writeLine('')
  expect(waiting).toBeInstanceOf(Promise)
  expect(raw.chunks).toHaveLength(1)
  clock.advance(49)
  raw.emit(event)
  clock.advance(1)
  await waiting
  expect(response.signal).toBe(signal)
  expect([signal.aborted, raw.listenerCount('drain'), raw.listenerCount('finish'), response.writeLine('')]).toEqual([
    event === 'timeout',
    0,
    0,
    undefined,
  ])
})

test.each([KSQL_JSON, 'application/json', 'application/vnd.ksql.v1+protobuf', 'text/html', '*/*;q=0'])(
  'PRINT does not respond in %s',
  (type) => {
    expect(() => open('print', type)).toThrow(expect.objectContaining({ kind: 'notAcceptable' }))
  },
)

test.each([
  ['', DELIMITED],
  ['text/html, */*', DELIMITED],
  ['application/*', DELIMITED],
  ['*/*; q=0.5, Application/JSON', 'application/json'],
  [`${KSQL_JSON};q=1, application/json`, KSQL_JSON],
])('Accept: %s selects %s', (accept, type) => {
  expect(chooseFormat('query-stream', accept).type).toBe(type)
})
