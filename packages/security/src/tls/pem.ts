import { createPrivateKey } from 'node:crypto'
import type { TlsIdentity } from '@ottla/platform'
import { SecurityConfigError } from '../security-config-error.ts'

const block = /-+BEGIN ([A-Z0-9 ]+)-+(.*?)-+END \1-+/gs

/** Extracts the certificates from a string as normalized PEM. The input may be on one line, as in a properties file. */
export function certificatesIn(text: string, source: string): string {
  const certificates = blocksIn(text).filter(({ label }) => /CERTIFICATE$/.test(label))
  if (certificates.length === 0)
    throw new SecurityConfigError(`${source} has no certificate: it should have -----BEGIN ...----- lines`)
  return certificates.map(({ pem }) => pem).join('')
}

/** Parses a certificate chain and key, which may come from the same string. Throws if the key cannot be decrypted. */
export function identityIn(chain: string, key: string, source: string, keyPassword: string | undefined): TlsIdentity {
  const certificateChain = certificatesIn(chain, source)
  const found = blocksIn(key).find(({ label }) => /PRIVATE KEY$/.test(label))
  if (found === undefined)
    throw new SecurityConfigError(`${source} has no private key: it should have -----BEGIN ...----- lines`)
  try {
    createPrivateKey({ key: found.pem, ...(keyPassword !== undefined && { passphrase: keyPassword }) })
  } catch (error) {
    const isLocked = /ENCRYPTED/.test(found.label) || /ENCRYPTED/.test(found.pem)
    const why = !isLocked
      ? 'cannot be read'
      : keyPassword === undefined
        ? 'is encrypted: ssl.key.password is missing'
        : 'cannot be decrypted with ssl.key.password'
    throw new SecurityConfigError(`the private key of ${source} ${why}`, { cause: error })
  }
  return { certificateChain, key: found.pem, keyPassword }
}

function blocksIn(text: string): { label: string; pem: string }[] {
  return [...text.matchAll(block)].map(([whole, label = '', body = '']) => {
    // A PEM block with headers, such as `Proc-Type: 4,ENCRYPTED`, is not reformatted, because its line breaks are
    // significant.
    if (body.includes(':')) return { label, pem: `${whole}\n` }
    const lines = body.replace(/\s+/g, '').match(/.{1,64}/g) ?? []
    return { label, pem: `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n` }
  })
}
