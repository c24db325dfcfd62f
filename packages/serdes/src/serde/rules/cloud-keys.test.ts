import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it } from 'vitest'
import { awsKeys, azureKeys, googleKeys, vaultKeys } from './cloud-keys.ts'

const kek = (kmsType: string, kmsKeyId: string) => {
  return { name: 'main', kmsType, kmsKeyId, kmsProps: {}, shared: false, isDeleted: false }
}
const material = Buffer.from('the key')
/** What the services of these tests do to a key. */
const reversed = (bytes: Uint8Array) => Uint8Array.from(bytes).reverse()

it('asks AWS, in the region of the key', async () => {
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
  await expect(silent.encrypt(kek('aws-kms', arn), material)).rejects.toThrow('answered without the key')
})

it('asks Azure and Google', async () => {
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

it('asks Vault, and hands its token to no other address', async () => {
  const server = createServer(async (request, response) => {
    const body = JSON.parse(Buffer.concat(await request.toArray()).toString()) as Record<string, string>
    if (request.headers['x-vault-token'] !== 'hush') response.writeHead(403).end('{"errors":["permission denied"]}')
    else if (request.url === '/v1/transit/encrypt/orders') {
      response.end(JSON.stringify({ data: { ciphertext: `vault:v1:${body.plaintext}` } }))
    } else response.end(JSON.stringify({ data: { plaintext: body.ciphertext?.slice('vault:v1:'.length) } }))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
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
