import { expect, it } from 'vitest'
import { BadRecordError, findRetryAfterMs, isBadRecord, isTimeout } from './failure-details.ts'
import { classifyFailure, TransientError } from './transient.ts'

const failed = (fields: object) => new Error('the call failed', { cause: Object.assign(new Error('no'), fields) })
const limited = (value: string) => ({
  response: new Response(null, { status: 429, headers: { 'Retry-After': value } }),
})
const nowMs = Date.parse('2026-03-01T09:30:00Z')

it('lets the outermost of BadRecordError and TransientError decide', () => {
  const bad = new BadRecordError('no such host', { cause: failed({ code: 'ENOTFOUND' }) })
  expect([isBadRecord(bad), isBadRecord(new Error('wrapped', { cause: bad })), classifyFailure(bad)]).toEqual([
    true,
    true,
    'permanent',
  ])
  expect([new TransientError('later', { cause: bad }), new Error('other'), 'text'].map(isBadRecord)).toEqual([
    false,
    false,
    false,
  ])
})

it.each([
  [{ severity: 'ERROR', code: '57014' }, true],
  [{ sqlState: 'HY000', errno: 3024 }, true],
  [{ name: 'TimeoutError' }, true],
  [{ message: 'select 1 - Query read timeout' }, true],
  [{ response: { status: 504, headers: {} } }, true],
  [{ code: 'ETIMEDOUT', syscall: 'connect' }, false],
  [{ code: 'ECONNREFUSED' }, false],
])('knows whether the outage %j is a timeout', (fields, expected) => {
  expect([classifyFailure(failed(fields)), isTimeout(failed(fields))]).toEqual(['outage', expected])
})

it.each([
  ['seconds', limited('7'), 7_000],
  ['a date', limited('Sun, 01 Mar 2026 09:30:20 GMT'), 20_000],
  ['a past date', limited('Sun, 01 Mar 2026 09:00:00 GMT'), 0],
  ['nonsense', limited('soon'), 0],
  ['a year', limited('31536000'), 3_600_000],
  ['plain headers', { response: { statusCode: 503, headers: { 'retry-after': '2' } } }, 2_000],
  ['the AWS SDK', { $metadata: { httpStatusCode: 503 }, $response: { headers: { 'retry-after': '3' } } }, 3_000],
  ['a TransientError', { cause: new TransientError('busy', { retryAfterMs: 250 }) }, 250],
  ['no response', {}, 0],
])('reads the wait from %s', (_title, fields, expected) => {
  expect(findRetryAfterMs(failed(fields), nowMs)).toBe(expected)
})

it('judges an error whose cause cannot be read', () => {
  const error = Object.defineProperty(new Error('odd'), 'cause', { get: () => JSON.parse('{') })
  expect([isBadRecord(error), classifyFailure(error)]).toEqual([false, 'permanent'])
})
