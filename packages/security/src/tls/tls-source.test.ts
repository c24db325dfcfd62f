import { readFileSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { NodeDisk } from '@ottla/platform/node'
import { encryptedKey, TestAuthority, temporaryDirectory } from '@ottla/platform/testing'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { type TlsSettings, TlsSource } from './tls-source.ts'

let folder: string
beforeEach(() => {
  folder = temporaryDirectory(onTestFinished)
})

const none: TlsSettings = {
  sslTruststoreCertificates: undefined,
  sslTruststoreLocation: undefined,
  sslKeystoreCertificateChain: undefined,
  sslKeystoreKey: undefined,
  sslKeystoreLocation: undefined,
  sslKeyPassword: undefined,
  sslEndpointIdentificationAlgorithm: 'https',
  sslEnabledProtocols: ['TLSv1.2', 'TLSv1.3'],
  sslCipherSuites: [],
}
const unreadable: unknown[] = []
const source = (settings: Partial<TlsSettings>) =>
  new TlsSource({ ...none, ...settings }, new NodeDisk(), (error) => unreadable.push(error))

const authority = new TestAuthority()
const client = authority.issue({ name: 'ann' })

it('accepts PEM strings, including on one line as in a properties file', async () => {
  const options = await source({
    sslTruststoreCertificates: authority.certificate.replaceAll('\n', ' '),
    sslKeystoreCertificateChain: client.certificate,
    sslKeystoreKey: encryptedKey(client.key, 'pw'),
    sslKeyPassword: 'pw',
    sslEndpointIdentificationAlgorithm: '',
    sslEnabledProtocols: ['TLSv1.3'],
  }).options()
  expect(options.authorities).toBe(authority.certificate)
  expect(options.identity).toMatchObject({ certificateChain: client.certificate, keyPassword: 'pw' })
  expect(options).toMatchObject({ isHostChecked: false, versionMin: 'TLSv1.3', versionMax: 'TLSv1.3' })
})

it('rereads files only after they change', async () => {
  const path = join(folder, 'ann.pem')
  writeFileSync(path, client.key + client.certificate)
  const files = source({ sslKeystoreLocation: path })
  const before = await files.options()
  expect(before.identity).toMatchObject({ certificateChain: client.certificate, key: client.key })
  expect(await files.options()).toBe(before)
  const renewed = authority.issue({ name: 'ann' })
  writeFileSync(path, renewed.key + renewed.certificate)
  utimesSync(path, new Date(), new Date(Date.now() + 5_000))
  expect((await files.options()).identity).toMatchObject({ certificateChain: renewed.certificate })
  // A partly written file is ignored.
  writeFileSync(path, client.key)
  expect((await files.options()).identity).toMatchObject({ certificateChain: renewed.certificate })
  expect(unreadable.splice(0)).toMatchObject([
    { message: `${path} has no certificate: it should have -----BEGIN ...----- lines` },
  ])
  writeFileSync(path, client.key + client.certificate)
  expect((await files.options()).identity).toMatchObject({ certificateChain: client.certificate })
  expect(unreadable).toEqual([])
})

it('retries on the next connection if the file was unusable', async () => {
  const path = join(folder, 'ca.pem')
  writeFileSync(path, '')
  const files = source({ sslTruststoreLocation: path })
  await expect(files.options()).rejects.toThrow('has no certificate')
  writeFileSync(path, authority.certificate)
  expect((await files.options()).authorities).toBe(authority.certificate)
})

it('accepts keytool stores with their passwords', async () => {
  const stores = new URL('../../testdata/stores/', import.meta.url).pathname
  const options = await source({
    sslTruststoreLocation: `${stores}trust.jks`,
    sslTruststorePassword: 'changeit',
    sslKeystoreLocation: `${stores}ann.jks`,
    sslKeystorePassword: 'changeit',
    sslKeyPassword: 'keypass',
  }).options()
  expect(options.authorities).toBe(readFileSync(`${stores}authority.pem`, 'latin1').replaceAll('\r', ''))
  expect(options.identity?.key).toContain('BEGIN PRIVATE KEY')
  const locked = source({ sslTruststoreLocation: `${stores}trust.jks`, sslTruststorePassword: 'x' })
  await expect(locked.options()).rejects.toThrow('trust.jks cannot be decrypted with ssl.truststore.password')
  const keyless = source({ sslKeystoreLocation: `${stores}trust.jks` })
  await expect(keyless.options()).rejects.toThrow('trust.jks has no private key')
})

it('names the invalid setting and the problem with its file', async () => {
  const path = join(folder, 'store')
  const withFile = (content: string | Uint8Array) => {
    writeFileSync(path, content)
    return source({ sslTruststoreLocation: path }).options()
  }
  await expect(source({ sslTruststoreLocation: join(folder, 'none') }).options()).rejects.toThrow(
    `ssl.truststore.location=${join(folder, 'none')} cannot be read`,
  )
  await expect(withFile(Uint8Array.of(0xfe, 0xed, 0xfe, 0xed, 0))).rejects.toThrow('is a damaged Java keystore')
  await expect(withFile(Uint8Array.of(0x30, 0x82, 1, 1))).rejects.toThrow('neither PEM nor a keystore')
  const chain = { sslKeystoreCertificateChain: client.certificate }
  const key = encryptedKey(client.key, 'pw')
  await expect(source({ ...chain, sslKeystoreKey: key }).options()).rejects.toThrow('ssl.key.password is missing')
  await expect(source({ ...chain, sslKeystoreKey: key, sslKeyPassword: 'x' }).options()).rejects.toThrow(
    'cannot be decrypted with ssl.key.password',
  )
  expect(() => source(chain)).toThrow('must be set together')
  expect(() => source({ ...chain, sslKeystoreKey: key, sslKeystoreLocation: path })).toThrow('give one of them')
  await expect(source({ sslEnabledProtocols: ['SSLv3'] }).options()).rejects.toThrow('neither TLSv1.2 nor TLSv1.3')
})
