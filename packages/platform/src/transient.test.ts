import { expect, it } from 'vitest'
import { isTransientFailure, TransientError } from './transient.ts'

const rejected = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' })
const cyclic = new Error('cyclic')
cyclic.cause = cyclic

it.each([
  ['a TransientError', new TransientError('down'), true],
  ['a wrapped TransientError', new Error('rule failed', { cause: new TransientError('down') }), true],
  ['a failed fetch', new TypeError('fetch failed', { cause: rejected }), true],
  ['a timed-out signal', new DOMException('timed out', 'TimeoutError'), true],
  [
    'an error that overrules its cause',
    Object.assign(new Error('no', { cause: rejected }), { isTransient: false }),
    false,
  ],
  ['invalid JSON', new SyntaxError('Unexpected token'), false],
  ['an error that is its own cause', cyclic, false],
  ['a thrown string', 'ECONNREFUSED', false],
])('classifies %s', (_name, error, expected) => {
  expect(isTransientFailure(error)).toBe(expected)
})
