import { createPrivateKey, generateKeyPairSync, type KeyObject, randomBytes, sign } from 'node:crypto'
import { isIPv4 } from 'node:net'

/** A certificate and its key, in PEM. */
export interface TestCertificate {
  readonly certificate: string
  readonly key: string
}

export interface CertificateRequest {
  /** The common name (CN) of the certificate's subject. */
  readonly name: string
  /** The certificate's complete subject, used instead of `name`. Its attributes are encoded in the order given. */
  readonly subject?: Readonly<Partial<Record<keyof typeof attributeIds, string>>>
  /** The subject alternative names: host names and IPv4 addresses. */
  readonly hosts?: readonly string[]
  readonly notBefore?: Date
  readonly notAfter?: Date
}

/** An in-memory certificate authority for tests. Each certificate gets a new key. */
export class TestAuthority implements TestCertificate {
  readonly certificate: string
  readonly key: string
  readonly #name: string
  readonly #privateKey: KeyObject

  constructor(name = 'test authority') {
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    this.#name = name
    this.#privateKey = privateKey
    this.key = pemOf(privateKey)
    this.certificate = this.#signed({ name }, publicKey, [
      // The basicConstraints extension, marked critical, declares this certificate to be a certificate authority.
      sequence(objectId('551d13'), der(0x01, Uint8Array.of(0xff)), octets(sequence(der(0x01, Uint8Array.of(0xff))))),
    ])
  }

  issue(request: CertificateRequest): TestCertificate {
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    const hosts = (request.hosts ?? []).map((host) =>
      isIPv4(host) ? der(0x87, Uint8Array.from(host.split('.'), Number)) : der(0x82, Buffer.from(host)),
    )
    // subjectAltName
    const names = hosts.length === 0 ? [] : [sequence(objectId('551d11'), octets(sequence(...hosts)))]
    return { certificate: this.#signed(request, publicKey, names), key: pemOf(privateKey) }
  }

  /** X.509 in version 3, signed with ECDSA and SHA-256. */
  #signed(request: CertificateRequest, publicKey: KeyObject, extensions: readonly Uint8Array[]): string {
    const day = 86_400_000
    const { name, notBefore = new Date(Date.now() - day), notAfter = new Date(Date.now() + 90 * day) } = request
    const algorithm = sequence(objectId('2a8648ce3d040302'))
    const serial = randomBytes(8)
    serial[0] = 1
    const content = sequence(
      der(0xa0, der(0x02, Uint8Array.of(2))),
      der(0x02, serial),
      algorithm,
      distinguishedName({ CN: this.#name }),
      sequence(time(notBefore), time(notAfter)),
      distinguishedName(request.subject ?? { CN: name }),
      publicKey.export({ type: 'spki', format: 'der' }),
      ...(extensions.length === 0 ? [] : [der(0xa3, sequence(...extensions))]),
    )
    const signature = sign('sha256', content, this.#privateKey)
    const bytes = sequence(content, algorithm, der(0x03, Uint8Array.of(0), signature))
    const lines = bytes.toString('base64').match(/.{1,64}/g) ?? []
    return ['-----BEGIN CERTIFICATE-----', ...lines, '-----END CERTIFICATE-----', ''].join('\n')
  }
}

/** Encrypts a PEM private key with a password. */
export function encryptedKey(key: string, password: string): string {
  return createPrivateKey(key)
    .export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: password })
    .toString()
}

function pemOf(key: KeyObject): string {
  return key.export({ type: 'pkcs8', format: 'pem' }).toString()
}

/** Encodes a DER element: tag, length and content. */
function der(tag: number, ...content: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(content)
  const size = body.length
  // Use the shortest length encoding, because Java accepts no other.
  const length = size < 128 ? [size] : size < 256 ? [0x81, size] : [0x82, size >> 8, size & 0xff]
  return Buffer.concat([Buffer.of(tag, ...length), body])
}

const sequence = (...parts: readonly Uint8Array[]) => der(0x30, ...parts)
const octets = (content: Uint8Array) => der(0x04, content)
const objectId = (hex: string) => der(0x06, Buffer.from(hex, 'hex'))
const attributeIds = { C: '550406', O: '55040a', OU: '55040b', CN: '550403', emailAddress: '2a864886f70d010901' }
const distinguishedName = (subject: NonNullable<CertificateRequest['subject']>) =>
  sequence(
    ...Object.entries(subject).map(([type, value]) => {
      const text = der(type === 'emailAddress' ? 0x16 : 0x0c, Buffer.from(value))
      return der(0x31, sequence(objectId(attributeIds[type as keyof typeof attributeIds]), text))
    }),
  )
const time = (date: Date) => der(0x18, Buffer.from(date.toISOString().replace(/[-:T]|\.\d+/g, '')))
