import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import type { TlsIdentity } from '@ottla/platform'
import { SecurityConfigError } from '../security-config-error.ts'
import { isJavaKeyStore, readJavaKeyStore } from './java-key-store.ts'
import { readPkcs12 } from './pkcs12.ts'
import type { StoreNames, StorePasswords } from './store-content.ts'

/** The certificates and key from a Java keystore, in the PEM format that Node accepts. */
export interface KeyStore {
  /**
   * The trusted certificates in PEM. As in Java, these are the standalone certificates and each private key's own
   * certificate.
   */
  readonly trusted: string
  readonly identity: TlsIdentity | undefined
}

/** Whether the bytes are a JKS or PKCS #12 store rather than PEM. */
export function isKeyStore(bytes: Uint8Array): boolean {
  return isJavaKeyStore(bytes) || isDer(bytes)
}

/**
 * Reads a JKS or PKCS #12 store, including legacy encryption. Throws a `SecurityConfigError` that names the problem.
 */
export async function readKeyStore(bytes: Uint8Array, passwords: StorePasswords, names: StoreNames): Promise<KeyStore> {
  const content = isJavaKeyStore(bytes)
    ? readJavaKeyStore(bytes, passwords, names)
    : await readPkcs12(bytes, passwords, names)
  const certificates = content.certificates.map((der) => parsed(() => new X509Certificate(der), names.file))
  const keys = content.keys.map((der) =>
    parsed(() => createPrivateKey({ key: Buffer.from(der), format: 'der', type: 'pkcs8' }), names.file),
  )
  const chains = keys.map((key) => chainOf(key, certificates))
  const vouching = new Set(chains.flatMap((chain) => chain.slice(1)))
  const trusted = certificates.filter((certificate) => !vouching.has(certificate))
  const [key] = keys
  const [chain = []] = chains
  return {
    trusted: trusted.map(pemOf).join(''),
    identity:
      key === undefined || chain.length === 0
        ? undefined
        : {
            certificateChain: chain.map(pemOf).join(''),
            key: key.export({ format: 'pem', type: 'pkcs8' }) as string,
            keyPassword: undefined,
          },
  }
}

/** Returns a key's certificate followed by its issuers. */
function chainOf(key: KeyObject, certificates: readonly X509Certificate[]): X509Certificate[] {
  const chain: X509Certificate[] = []
  let next = certificates.find((certificate) => certificate.checkPrivateKey(key))
  while (next !== undefined && !chain.includes(next)) {
    chain.push(next)
    const last: X509Certificate = next
    next = certificates.find((certificate) => certificate !== last && last.checkIssued(certificate))
  }
  return chain
}

function parsed<T>(read: () => T, file: string): T {
  try {
    return read()
  } catch (error) {
    throw new SecurityConfigError(`${file} has a certificate or key that cannot be read`, { cause: error })
  }
}

function pemOf(certificate: X509Certificate): string {
  const text = certificate.toString()
  return text.endsWith('\n') ? text : `${text}\n`
}

/** Whether the bytes start with a DER sequence that has a multi-byte length. */
function isDer(bytes: Uint8Array): boolean {
  return bytes[0] === 0x30 && (bytes[1] ?? 0) > 0x80
}
