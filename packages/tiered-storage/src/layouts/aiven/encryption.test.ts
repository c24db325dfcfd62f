// @ts-nocheck

import { generateKeyPairSync } from 'node:crypto'
import { replaceContent } from '@ottla/platform'
import { expect, it } from 'vitest'
import { openTestStorage, readToEnd, testPlatform, testSegment } from '../../testing/test-segments.ts'

const pair = generateKeyPairSync('rsa', { modulusLength: 2048 })
const settings = {
  'encryption.enabled': 'true',
  'encryption.key.pair.id': 'a',
  'encryption.key.pairs': 'a',
  'encryption.key.pairs.a.public.key.file': '/public',
  'encryption.key.pairs.a.private.key.file': '/private',
  'chunk.size': '500',
}
async function open({ publicKey, privateKey } = pair) {
  const platform = testPlatform()
  for (const [path, key] of [
    ['/public', publicKey],
    ['/private', privateKey],
  ])
    await replaceContent(platform.disk, path, Buffer.from(key.export({ type: 'pkcs1', format: 'pem' })))
  return openTestStorage(settings, undefined, platform)
}

it('draws a new key for each segment, and a new nonce for each chunk', async () => {
  const { keyRing } = await open()
  const { random } = testPlatform()
  const [one, other] = [await keyRing.createKey(random), await keyRing.createKey(random)]
  const sealed = await one.key.encrypt(Uint8Array.of(7), random)
  expect(await one.key.encrypt(Uint8Array.of(7), random)).not.toEqual(sealed)
  const decryptWith = async (fields) => (await keyRing.unwrap({ ...one.wrapped, ...fields }, 'k')).decrypt(sealed)
  expect(await decryptWith({})).toEqual(Uint8Array.of(7))
  for (const field of ['dataKey', 'aad'])
    await expect(decryptWith({ [field]: other.wrapped[field] })).rejects.toMatchObject({ name: 'OperationError' })
  await expect(decryptWith({ dataKey: 'a:AAAA' })).rejects.toMatchObject({ kind: 'corrupt' })
  await expect(decryptWith({ dataKey: 'b:AAAA' })).rejects.toMatchObject({
    kind: 'settings',
    message: expect.stringContaining('key pair b.'),
  })
})

it('stores no plain records, reads several chunks, and rejects changed bytes', async () => {
  const storage = await open()
  const { segment, data, log } = testSegment(0, 19)
  await storage.copySegment(segment, data)
  const [, indexes, stored] = storage.layout.keysOf(segment).map((key) => storage.objects.objects.get(key).bytes)
  expect(Buffer.from(stored).includes(log.subarray(70, 100))).toBe(false)
  indexes[0] ^= 1
  stored[600] ^= 1
  await expect(storage.fetchIndex(segment, 'offset')).rejects.toThrow('offset index fails authentication')
  await expect(readToEnd(storage, segment)).rejects.toThrow('chunk 1 cannot be decoded')
  stored[600] ^= 1
  expect(await readToEnd(storage, segment)).toEqual(Buffer.from(log))
})

it('rejects a key pair that is too short or does not match', async () => {
  const short = generateKeyPairSync('rsa', { modulusLength: 512 })
  await expect(open(short)).rejects.toMatchObject({ kind: 'settings' })
  await expect(open({ ...pair, publicKey: short.publicKey })).rejects.toThrow('does not match the private key')
})
