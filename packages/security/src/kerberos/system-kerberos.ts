import type { KerberosLibrary } from '../sasl/kerberos-library.ts'
import { GssContext } from './gss-context.ts'
import { gssFunctions } from './gss-functions.ts'

/**
 * A Kerberos client backed by the system's GSS-API library, with the interface of the `kerberos` package. Unlike that
 * package, it accepts a keytab.
 */
export function systemKerberos(keytab: string | undefined): KerberosLibrary {
  gssFunctions()
  const bytes = (base64: string) => Buffer.from(base64, 'base64')
  const text = (token: Uint8Array) => Buffer.from(token).toString('base64')
  return {
    async initializeClient(service, { principal }) {
      const context = new GssContext('client', { principal, keytab })
      const client = {
        contextComplete: false,
        async step(challenge: string) {
          const { token, isComplete } = await context.initiate(service, bytes(challenge))
          client.contextComplete = isComplete
          return text(token)
        },
        unwrap: async (challenge: string) => text(context.unwrap(bytes(challenge))),
        wrap: async (message: string) => text(context.wrap(bytes(message))),
        close: () => context.close(),
      }
      return client
    },
  }
}
