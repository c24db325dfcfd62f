import { expect, it } from 'vitest'
import { plainMessage, readPlainMessage } from './plain.ts'

it('encodes a username and password with any characters', () => {
  expect(Buffer.from(plainMessage({ username: 'alice', password: 'alice-secret' })).toString('hex')).toBe(
    '00616c69636500616c6963652d736563726574',
  )
  const login = { username: 'Zoë', password: 'p=ä,🐘' }
  expect(readPlainMessage(plainMessage(login))).toEqual(login)
})

it.each([
  ['alice\0alice\0secret', undefined],
  ['', 'Invalid SASL/PLAIN response: expected 3 tokens, got 1'],
  ['\0alice\0secret\0', 'Invalid SASL/PLAIN response: expected 3 tokens, got 4'],
  ['\0\0x', 'Authentication failed: username not specified'],
  ['\0alice\0', 'Authentication failed: password not specified'],
  ['bob\0alice\0x', 'Authentication failed: Client requested an authorization id that is different from username'],
])('is read as Kafka reads it: %j', (message, problem) => {
  const read = () => readPlainMessage(Buffer.from(message))
  if (problem === undefined) expect(read()).toEqual({ username: 'alice', password: 'secret' })
  else expect(read).toThrow(problem)
})
