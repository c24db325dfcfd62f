import type forge from 'node-forge'
import { SecurityConfigError } from '../security-config-error.ts'
import type { StoreContent, StoreNames, StorePasswords } from './store-content.ts'

/**
 * Reads PKCS #12, keytool's default since Java 9. Node can neither list such a file's contents nor read its legacy
 * encryption, so node-forge is loaded for this.
 */
export async function readPkcs12(
  bytes: Uint8Array,
  { store: password }: StorePasswords,
  { file, passwordSetting }: StoreNames,
): Promise<StoreContent> {
  const { asn1, pki, pkcs12, util } = (await import('node-forge')).default
  const derOf = (node: forge.asn1.Asn1) => Buffer.from(asn1.toDer(node).getBytes(), 'latin1')
  let store: forge.asn1.Asn1
  try {
    store = asn1.fromDer(util.createBuffer(Buffer.from(bytes).toString('latin1')))
  } catch (error) {
    throw new SecurityConfigError(`${file} is neither PEM nor a keystore that can be read`, { cause: error })
  }
  let opened: forge.pkcs12.Pkcs12Pfx
  try {
    opened = pkcs12.pkcs12FromAsn1(store, false, password)
  } catch (error) {
    const isMissing = password === undefined
    const why = isMissing
      ? `is encrypted: ${passwordSetting} is missing`
      : `cannot be decrypted with ${passwordSetting}`
    throw new SecurityConfigError(`${file} ${why}`, { cause: error })
  }
  const bags = opened.safeContents.flatMap(({ safeBags }) => safeBags)
  const ofType = (...types: (string | undefined)[]) => bags.filter(({ type }) => types.includes(type))
  return {
    certificates: ofType(pki.oids.certBag).map(({ cert, asn1: node }) =>
      derOf(cert ? pki.certificateToAsn1(cert) : (node as forge.asn1.Asn1)),
    ),
    keys: ofType(pki.oids.keyBag, pki.oids.pkcs8ShroudedKeyBag).map(({ key, asn1: node }) =>
      derOf(key ? pki.wrapRsaPrivateKey(pki.privateKeyToAsn1(key)) : (node as forge.asn1.Asn1)),
    ),
  }
}
