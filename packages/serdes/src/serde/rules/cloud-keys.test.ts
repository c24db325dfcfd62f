import { createServer } from 'node:http'
import { listenLocally } from '@ottla/platform/testing'
import { expect, it, onTestFinished } from 'vitest'
import { awsKeys, azureKeys, googleKeys, vaultKeys } from './cloud-keys.ts'

const kek = (kmsType: string, kmsKeyId: string) => {
  return { name: 'main', kmsType, kmsKeyId, kmsProps: {}, shared: false, isDeleted: false }
}
const material = Buffer.from('the key')
/** The fake encryption of the services in these tests. */
const reversed = (bytes: Uint8Array) => Uint8Array.from(bytes).reverse()

it('calls AWS in the region of the key', async () => {
  const arn = 'arn:aws:kms:eu-west-1:123456789012:key/abc'
  const asked: unknown[] = []
  const keys = awsKeys((region) => ({
    encrypt: async ({ KeyId, Plaintext }) => {
      asked.push([region, KeyId])
      return { CiphertextBlob: reversed(Plaintext) }
    },
    decrypt: async ({ CiphertextBlob }) => ({ Plaintext: reversed(CiphertextBlob) }),
  }))
  const encrypted = await keys.encrypt(kek('aws-kms', arn), material)
  expect(Buffer.from(await keys.decrypt(kek('aws-kms', arn), encrypted))).toEqual(material)
  expect(asked).toEqual([['eu-west-1', arn]])
  const silent = awsKeys({ encrypt: async () => ({}), decrypt: async () => ({}) })
  await expect(silent.encrypt(kek('aws-kms', arn), material)).rejects.toThrow('response has no key')
})

it('calls Azure and Google', async () => {
  const azure = azureKeys((id) => ({
    encrypt: async (algorithm, plaintext) => ({
      result: Buffer.concat([Buffer.from(`${id} ${algorithm} `), plaintext]),
    }),
    decrypt: async (_algorithm, ciphertext) => ({ result: ciphertext.subarray(-material.length) }),
  }))
  const wrapped = await azure.encrypt(kek('azure-kms', 'https://vault/keys/a'), material)
  expect(Buffer.from(wrapped).toString()).toBe('https://vault/keys/a RSA-OAEP-256 the key')
  expect(await azure.decrypt(kek('azure-kms', 'https://vault/keys/a'), wrapped)).toEqual(material)
  const google = googleKeys({
    encrypt: async ({ name, plaintext }) => [{ ciphertext: Buffer.from(`${name} ${Buffer.from(plaintext)}`) }],
    decrypt: async ({ ciphertext }) => [{ plaintext: Buffer.from(ciphertext.subarray(2)).toString('base64') }],
  })
  const encrypted = await google.encrypt(kek('gcp-kms', 'k'), material)
  expect(await google.decrypt(kek('gcp-kms', 'k'), encrypted)).toEqual(material)
})

it('calls Vault, and sends its token to no other address', async () => {
  const server = createServer(async (request, response) => {
    const body = JSON.parse(Buffer.concat(await request.toArray()).toString()) as Record<string, string>
    if (request.headers['x-vault-token'] !== 'hush') response.writeHead(403).end('{"errors":["permission denied"]}')
    else if (request.url === '/v1/transit/encrypt/orders') {
      response.end(JSON.stringify({ data: { ciphertext: `vault:v1:${body.plaintext}` } }))
    } else response.end(JSON.stringify({ data: { plaintext: body.ciphertext?.slice('vault:v1:'.length) } }))
  })
  const url = `http://127.0.0.1:${await listenLocally(server)}`
  const key = kek('hcvault', `${url}/transit/keys/orders`)
  const keys = vaultKeys({ url, token: 'hush' })
  const encrypted = await keys.encrypt(key, material)
  expect(Buffer.from(encrypted).toString()).toBe(`vault:v1:${material.toString('base64')}`)
  expect(await keys.decrypt(key, encrypted)).toEqual(material)
  await expect(vaultKeys({ url, token: 'x' }).encrypt(key, material)).rejects.toThrow(
    '403 {"errors":["permission denied"]}',
  )
  const elsewhere = kek('hcvault', 'https://vault.example.com/transit/keys/orders')
  await expect(keys.encrypt(elsewhere, material)).rejects.toThrow(`is not at ${url}`)
  server.close()
})

it('stores the Azure key version if the key asks for it, and decrypts with that version after a rotation', async () => {
  const id = 'https://vault.test/keys/orders'
  const [first, second] = ['a'.repeat(32), 'b'.repeat(32)]
  let current: string | undefined = first
  const azure = azureKeys((asked) => ({
    encrypt: async (_algorithm, plaintext) => ({
      result: reversed(plaintext),
      keyID: current ? `${id}/${current}` : id,
    }),
    decrypt: async (_algorithm, ciphertext) => {
      if (asked !== `${id}/${first}`) throw new Error(`wrong key ${asked}`)
      return { result: reversed(ciphertext) }
    },
  }))
  const saving = { ...kek('azure-kms', id), kmsProps: { 'encrypt.azure.key.version.save': 'true' } }
  const wrapped = await azure.encrypt(saving, material)
  expect(Buffer.from(wrapped).toString()).toBe(`azure:v1:${first}:yek eht`)
  current = second
  for (const keyId of [id, `${id}/${second}`]) {
    expect(Buffer.from(await azure.decrypt(kek('azure-kms', keyId), wrapped))).toEqual(material)
  }
  const tampered = Buffer.from(`azure:v1:${'../'.padEnd(32, 'a')}:yek eht`)
  await expect(azure.decrypt(saving, tampered)).rejects.toThrow('no valid key version follows')
  current = undefined
  await expect(azure.encrypt(saving, material)).rejects.toThrow('Azure did not report the version')
})

it('encrypts with a Google key version, and decrypts with its key', async () => {
  const key = 'projects/p/locations/eu/keyRings/r/cryptoKeys/orders'
  const google = googleKeys({
    encrypt: async ({ name }) => [{ ciphertext: Buffer.from(name) }],
    decrypt: async ({ name }) => [{ plaintext: Buffer.from(name) }],
  })
  const version = kek('gcp-kms', `${key}/cryptoKeyVersions/3`)
  expect(String(await google.encrypt(version, material))).toBe(version.kmsKeyId)
  expect(String(await google.decrypt(version, material))).toBe(key)
})

it('uses the mount in a Vault key id, and still decrypts data keys of the default mount', async () => {
  const server = createServer(async (request, response) => {
    const { plaintext, ciphertext } = JSON.parse(Buffer.concat(await request.toArray()).toString())
    const [, mount, verb] = /^\/v1\/(.+)\/(\w+)\/orders$/.exec(request.url!)!
    const prefix = `vault:v1:${mount}:`
    if (mount === 'sealed') response.writeHead(503).end('{"errors":["Vault is sealed"]}')
    else if (mount === 'kv') response.end('{"data":{}}')
    else if (verb === 'encrypt') response.end(JSON.stringify({ data: { ciphertext: prefix + plaintext } }))
    else if (!ciphertext.startsWith(prefix)) response.writeHead(400).end('{"errors":["message authentication failed"]}')
    else response.end(JSON.stringify({ data: { plaintext: ciphertext.slice(prefix.length) } }))
  })
  const port = await listenLocally(server)
  onTestFinished(() => void server.close())
  const url = `http://127.0.0.1:${port}`
  const keys = vaultKeys({ url, token: 'hush' })
  const at = (path: string) => kek('hcvault', `${url}/${path}/orders`)
  const wrappedIn = (mount: string) => Buffer.from(`vault:v1:${mount}:${material.toString('base64')}`)
  for (const [path, mount] of [
    ['teams/billing/keys', 'teams/billing'],
    ['v1/transit/keys', 'transit'],
    ['keys', 'transit'],
  ] as const) {
    expect(await keys.encrypt(at(path), material)).toEqual(wrappedIn(mount))
    expect(await keys.decrypt(at(path), wrappedIn(mount))).toEqual(material)
  }
  expect(await keys.decrypt(at('billing/keys'), wrappedIn('transit'))).toEqual(material)
  await expect(keys.decrypt(at('billing/keys'), wrappedIn('other'))).rejects.toThrow('billing/keys/orders: 400')
  await expect(keys.decrypt(at('sealed/keys'), wrappedIn('transit'))).rejects.toMatchObject({ statusCode: 503 })
  await expect(keys.encrypt(at('kv/keys'), material)).rejects.toThrow('has no ciphertext')
})
