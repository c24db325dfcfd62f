import { expect, it } from 'vitest'
import { tokenLoginOf } from './token-login.ts'

const others = { tokenIssuer: 'https://id.example', tokenAudience: ['registry'] }

it('requires an audience, and keys from a file, HTTPS or loopback', () => {
  expect(tokenLoginOf({})).toEqual({})
  expect(() => tokenLoginOf({ tokenKeys: 'https://id.example/keys' })).toThrow('--token-audience must be used together')
  for (const tokenKeys of ['http://id.example/keys', 'ftp://id.example/keys', 'https:']) {
    expect(() => tokenLoginOf({ ...others, tokenKeys })).toThrow('neither a file nor an address with https')
  }
  expect(tokenLoginOf({ ...others, tokenKeys: 'http://127.0.0.1:9/keys' }).tokens).toMatchObject({
    audiences: ['registry'],
  })
})
