import { X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createSecureContext } from 'node:tls'
import { describe, expect, it } from 'vitest'
import { readKeyStore } from './key-store.ts'

const folder = new URL('../../testdata/stores/', import.meta.url)
const stored = (name: string) => new Uint8Array(readFileSync(new URL(name, folder)))
const authority = new X509Certificate(stored('authority.pem'))

const read = (name: string, store: string | undefined = 'changeit', key?: string, bytes = stored(name)) =>
  readKeyStore(bytes, { store, key }, { file: name, passwordSetting: 'ssl.keystore.password' })

describe('keytool stores', () => {
  it.each([
    ['ann.p12', undefined],
    ['ann-old.p12', undefined],
    ['ann.jks', 'keypass'],
  ])('%s yields a key with its certificate chain', async (name, keyPassword) => {
    const { identity, trusted } = await read(name, 'changeit', keyPassword)
    const chain = identity!.certificateChain.match(/-+BEGIN[\s\S]+?-+END CERTIFICATE-+/g)!
    const [own, issuer] = chain.map((pem) => new X509Certificate(pem))
    expect(own!.subject).toBe('CN=ann')
    expect(issuer!.fingerprint256).toBe(authority.fingerprint256)
    // OpenSSL rejects a key that does not match the certificate.
    createSecureContext({ cert: identity!.certificateChain, key: identity!.key })
    // Only the key's own certificate is trusted, not the CA in its chain.
    expect(new X509Certificate(trusted).subject).toBe('CN=ann')
  })

  it.each(['trust.p12', 'trust-old.p12', 'trust.jks'])('%s yields the trusted certificates', async (name) => {
    const { identity, trusted } = await read(name)
    expect(identity).toBeUndefined()
    expect(new X509Certificate(trusted).fingerprint256).toBe(authority.fingerprint256)
  })

  it('reads unencrypted content without a password', async () => {
    for (const name of ['trust-open.p12', 'trust.jks']) {
      const { trusted } = await readKeyStore(
        stored(name),
        { store: undefined, key: undefined },
        { file: name, passwordSetting: '' },
      )
      expect(new X509Certificate(trusted).fingerprint256).toBe(authority.fingerprint256)
    }
  })

  it('says which password is missing or wrong', async () => {
    const locked = { store: undefined, key: undefined }
    const names = { file: 'x', passwordSetting: 'ssl.truststore.password' }
    await expect(readKeyStore(stored('trust.p12'), locked, names)).rejects.toThrow('ssl.truststore.password is missing')
    await expect(readKeyStore(stored('ann.jks'), locked, names)).rejects.toThrow('ssl.truststore.password is missing')
    await expect(read('ann.p12', 'wrong')).rejects.toThrow('ann.p12 cannot be decrypted with ssl.keystore.password')
    await expect(read('ann.jks', 'wrong')).rejects.toThrow('ann.jks cannot be decrypted with ssl.keystore.password')
    await expect(read('ann.jks')).rejects.toThrow(
      'the private key of ann.jks cannot be decrypted with ssl.key.password',
    )
  })

  it('rejects a store that is truncated at any point, without hanging', async () => {
    for (const name of ['trust-open.p12', 'trust.jks']) {
      const whole = stored(name)
      for (let length = 4; length < whole.length; length += 7) {
        await expect(
          readKeyStore(
            whole.subarray(0, length),
            { store: undefined, key: undefined },
            { file: name, passwordSetting: '' },
          ),
        ).rejects.toThrow(name)
      }
    }
  })
})
