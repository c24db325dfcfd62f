// @ts-nocheck
import { EventEmitter } from 'node:events'
import { expect, test } from 'vitest'
import { SteppedClock } from '../../testing/stub-context.ts'
import { parseJsonObject, readBody, readStrings, toSqlRequest } from './request-body.ts'

test.each([
  [['ab', 'cd'], 'end', 'abcd'],
  [['ab', 'cde', 'f'], 'end', 'tooLarge'],
  [['ab'], 'error', 'badRequest'],
  [['ab'], 'nothing', 'requestTimeout'],
])('the chunks %j followed by %s have one outcome: %s', (chunks, event, expected) => {
  const request = Object.assign(new EventEmitter(), { headers: {} })
  const clock = new SteppedClock()
  const outcomes = []
  readBody(request, 4, clock, (outcome) => outcomes.push(outcome.kind ?? outcome))
  clock.advance(0)
  clock.advance(29_999)
  for (const chunk of chunks) request.emit('data', Buffer.from(chunk))
  request.emit(event)
  expect(clock.timers.size).toBe(event === 'nothing' ? 1 : 0)
  clock.advance(1)
  expect(outcomes).toEqual([expected])
})

test.each([
  '{',
  'null',
  '[]',
  '1',
  '{"sql":1}',
  '{"sql":"","commandSequenceNumber":1.5}',
  '{"sql":"","properties":[]}',
  '{"sql":"","sessionVariables":{"a":{}}}',
])('rejects the body %s', (text) => {
  expect(() => toSqlRequest(parseJsonObject(text), 'sql')).toThrow(expect.objectContaining({ kind: 'badRequest' }))
})

test('null counts as missing, and other values become strings', () => {
  expect(readStrings({ p: { a: null, b: 1, c: false } }, 'p')).toEqual([
    ['b', '1'],
    ['c', 'false'],
  ])
  expect(toSqlRequest({ sql: 'a', properties: null, commandSequenceNumber: null }, 'sql')).toEqual({
    text: 'a',
    properties: [],
    variables: [],
  })
  expect(toSqlRequest({ sql: 'a', commandSequenceNumber: 3 }, 'sql').commandSequenceNumber).toBe(3)
})
