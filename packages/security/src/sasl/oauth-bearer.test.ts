import { expect, it } from 'vitest'
import { oauthBearerMechanism, tokenMessage } from './oauth-bearer.ts'

const token = 'eyJhbGciOiAibm9uZSJ9.eyJzdWIiOiAiYWxpY2UifQ.'

it('encodes the token and its extensions', () => {
  const text = (message: Uint8Array) => Buffer.from(message).toString()
  expect(text(tokenMessage({ value: token }))).toBe(`n,,\x01auth=Bearer ${token}\x01\x01`)
  const message = tokenMessage({ value: token, extensions: { traceId: '12' } })
  expect(text(message)).toBe(`n,,\x01traceId=12\x01auth=Bearer ${token}\x01\x01`)
})

it('rejects values that would inject other fields', () => {
  expect(() => tokenMessage({ value: '' })).toThrow('the token is empty')
  expect(() => tokenMessage({ value: 'a\x01b=c' })).toThrow('invalid characters')
  for (const extensions of [{ auth: 'x' }, { 'a b': 'x' }, { name: 'a\x01b' }]) {
    expect(() => tokenMessage({ value: 'a', extensions })).toThrow('cannot carry the extension')
  }
})

it("reports the broker's reason for rejecting a token", async () => {
  const said: string[] = []
  const authenticate = (answers: string[]) =>
    oauthBearerMechanism(async () => token).authenticate({
      host: 'h',
      port: 1,
      send: async (message) => {
        said.push(Buffer.from(message).toString())
        return Buffer.from(answers.shift()!)
      },
    })
  await authenticate([''])
  expect(said.splice(0)).toHaveLength(1)
  await expect(authenticate(['{"status":"invalid_token"}', ''])).rejects.toThrow('{"status":"invalid_token"}')
  expect(said[1]).toBe('\x01')
})
