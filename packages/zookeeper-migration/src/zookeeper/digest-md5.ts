import { createHash } from 'node:crypto'
import type { Random } from '@ottla/platform'
import type { SaslMechanism } from '@ottla/security'

/** ZooKeeper uses this service and server name in every DIGEST-MD5 login, whatever its host name is. */
const DIGEST_URI = 'zookeeper/zk-sasl-md5'
const NONCE_COUNT = '00000001'

/** SASL/DIGEST-MD5 (RFC 2831) without a security layer, which is ZooKeeper's mechanism for passwords. */
export function digestMd5(username: string, password: string, random: Pick<Random, 'bytes'>): SaslMechanism {
  return {
    mechanism: 'DIGEST-MD5',
    async authenticate({ send }) {
      const challenge = Buffer.from(await send(new Uint8Array(0))).toString()
      const [realm, nonce] = ['realm', 'nonce'].map(
        (name) => new RegExp(`(?:^|,)${name}="([^"]*)"`).exec(challenge)?.[1],
      )
      if (realm === undefined || nonce === undefined) throw new Error('the server sent no DIGEST-MD5 challenge')
      const cnonce = Buffer.from(random.bytes(24)).toString('base64')
      const secret = md5(encode(username), `:${realm}:`, encode(password))
      const key = md5(secret, `:${nonce}:${cnonce}`).toString('hex')
      const prove = (method: string) =>
        md5(`${key}:${nonce}:${NONCE_COUNT}:${cnonce}:auth:`, md5(`${method}:${DIGEST_URI}`).toString('hex')).toString(
          'hex',
        )
      const response = [
        `charset=utf-8,username="${username.replace(/["\\]/g, '\\$&')}",realm="${realm}",nonce="${nonce}"`,
        `nc=${NONCE_COUNT},cnonce="${cnonce}",digest-uri="${DIGEST_URI}",response=${prove('AUTHENTICATE')},qop=auth`,
      ]
      const proof = Buffer.from(await send(Buffer.from(response.join()))).toString()
      if (proof !== `rspauth=${prove('')}`) throw new Error('the server did not prove that it knows the password')
    },
  }
}

/** The RFC requires Latin-1 for a name or password that fits into it, and UTF-8 for any other. */
function encode(text: string): Buffer {
  return Buffer.from(text, /[\u0100-\uffff]/.test(text) ? 'utf8' : 'latin1')
}

function md5(...parts: (string | Uint8Array)[]): Buffer {
  return parts.reduce((hash, part) => hash.update(part), createHash('md5')).digest()
}
