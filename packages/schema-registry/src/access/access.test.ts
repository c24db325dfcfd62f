import { createHash, generateKeyPairSync, pbkdf2Sync, scryptSync, sign } from 'node:crypto'
import type { Clock } from '@ottla/platform'
import { TokenVerifier } from '@ottla/security'
import { expect, it } from 'vitest'
import { Access } from './access.ts'
import { UsersFileError } from './users-file.ts'

const salt = 'some salt'
const ann = {
  username: 'ann',
  algorithm: 'scrypt',
  salt,
  password: scryptSync('secret:1', salt, 64).toString('base64'),
}
const bob = {
  username: 'bob',
  algorithm: 'sha256',
  salt,
  password: pbkdf2Sync('ü', salt, 5_000, 32, 'sha256').toString('base64'),
}
const acls = [
  { username: 'ann', operation: 'Write', resource: 'Subject:orders-.*' },
  { username: 'bob', operation: 'Read', resource: 'Subject:' },
]
const file = (content: unknown) => JSON.stringify(content)
const header = (login: string) => `Basic ${Buffer.from(login).toString('base64')}`

it('authenticates users by password and returns their permissions', async () => {
  const access = new Access({ usersFile: file({ users: [ann, bob], acls }) })
  for (let attempt = 0; attempt < 2; attempt += 1) {
    const rights = (await access.rightsOf(header('ann:secret:1')))!
    expect([rights('Write', 'Subject:orders-value'), rights('Read', 'Subject:orders-value')]).toEqual([true, true])
    expect([rights('Read', 'Subject:users'), rights('Read', 'My Subject:orders-')]).toEqual([false, false])
  }
  const ofBob = (await access.rightsOf(header('bob:ü')))!
  expect([ofBob('Read', 'Subject:users'), ofBob('Write', 'Subject:users')]).toEqual([true, false])
  for (const wrong of [undefined, 'Basic', 'Bearer abc', header('ann:secret'), header('eve:secret:1'), header('ann')]) {
    expect(await access.rightsOf(wrong)).toBeUndefined()
  }
})

it('authenticates users by token', async () => {
  const token = 'aZ0-._~+/=='
  const tokens = [{ username: 'bob', sha256: createHash('sha256').update(token).digest('base64') }]
  const access = new Access({ usersFile: file({ users: [ann], tokens, acls }) })
  const rights = (await access.rightsOf(`Bearer ${token}`))!
  expect([rights('Read', 'Subject:users'), rights('Write', 'Subject:users')]).toEqual([true, false])
  for (const wrong of ['Bearer', 'Bearer aZ0', `Basic ${token}`, `Bearer ${tokens[0]!.sha256}`]) {
    expect(await access.rightsOf(wrong)).toBeUndefined()
  }
  access.replace(file({ users: [ann] }))
  expect(await access.rightsOf(`Bearer ${token}`)).toBeUndefined()
})

it("accepts an identity provider's token, with the permissions from the users file", async () => {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519')
  const clock = { now: () => 0, monotonicMs: () => 0 } as Clock
  const keySet = async () => JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] })
  const tokens = new TokenVerifier({ keySet, issuer: 'id', audiences: ['registry'], clock })
  const bearer = (claims: object) => {
    const parts = [{ alg: 'EdDSA' }, { iss: 'id', aud: 'registry', exp: 60, ...claims }]
    const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
    return `Bearer ${text}.${sign(undefined, Buffer.from(text), privateKey).toString('base64url')}`
  }
  const withFile = new Access({ usersFile: file({ users: [], acls }), tokens })
  const rights = (await withFile.rightsOf(bearer({ sub: 'bob' })))!
  expect([rights('Read', 'Subject:users'), rights('Write', 'Subject:users')]).toEqual([true, false])
  await expect(withFile.rightsOf(bearer({ sub: 'bob', exp: -60 }))).rejects.toThrow('it has expired')
  const withoutFile = new Access({ tokens })
  expect((await withoutFile.rightsOf(bearer({ sub: 'eve' })))!('Write', 'Config:')).toBe(true)
  expect(await withoutFile.rightsOf(header('ann:secret:1'))).toBeUndefined()
})

it('applies a new users file immediately, and keeps the old one if the new one is invalid', async () => {
  const access = new Access({ usersFile: file({ users: [ann, bob], acls }) })
  expect(await access.rightsOf(header('ann:secret:1'))).toBeDefined()
  expect(() => access.replace(file({ users: [{ ...bob, algorithm: 'md5' }] }))).toThrow(UsersFileError)
  expect(await access.rightsOf(header('ann:secret:1'))).toBeDefined()
  access.replace(file({ users: [bob] }))
  expect(await access.rightsOf(header('ann:secret:1'))).toBeUndefined()
})

it.each([
  ['{', 'it is not valid JSON'],
  [file({}), 'users has to be a list'],
  [file({ users: [{ ...ann, salt: 1 }] }), 'users[0]: salt and password have to be strings'],
  [
    file({ users: [], tokens: [{ username: 'ann', sha256: 'secret' }] }),
    'tokens[0]: sha256 has to be the SHA-256 hash',
  ],
  [
    file({ users: [], tokens: ['ann', 'bob'].map((username) => ({ username, sha256: 'A'.repeat(43) })) }),
    'tokens[1]: ann has the same token',
  ],
  [file({ users: [], acls: [{ ...acls[0], operation: 'All' }] }), 'acls[0]: operation has to be Read or Write'],
  [file({ users: [], acls: [{ ...acls[0], resource: '(' }] }), 'acls[0]: resource is not a valid pattern'],
])('rejects the file %s', (text, problem) => {
  expect(() => new Access({ usersFile: text })).toThrow(problem)
})
