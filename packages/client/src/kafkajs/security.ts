import { openTls, type StreamFactory } from '@ottla/platform/node'
import { KafkaError } from '@ottla/protocol'
import type { SaslExchange, SaslMechanism, SaslOptions } from '@ottla/security'
import { KafkaJSNonRetriableError, KafkaJSSASLAuthenticationError } from './errors.ts'
import type { KafkaConfig, Logger, Mechanism, SASLOptions, SaslAuthenticateArgs } from './types/config.ts'

/** Returns the factory for the `socketFactory` or `ssl` option, or `undefined` for plain TCP. */
export function streamFactory({ ssl, socketFactory }: KafkaConfig): StreamFactory | undefined {
  if (socketFactory === undefined) return ssl ? openTls(ssl === true ? {} : ssl) : undefined
  return ({ host, port, signal }) =>
    new Promise((resolve, reject) => {
      const onConnect = () => queueMicrotask(() => resolve(socket))
      // KafkaJS passes `ssl` on unchanged, even if it is a boolean.
      const socket = socketFactory({ host, port, ssl: ssl as object, onConnect })
      socket.on('error', reject)
      signal.addEventListener('abort', () => socket.destroy(), { once: true })
    })
}

/** Converts KafkaJS's SASL options to the core client's. */
export function saslOptions(sasl: SASLOptions | Mechanism, logger: Logger): SaslOptions {
  const name = sasl.mechanism.toUpperCase()
  const { authenticationProvider } = sasl as Partial<Mechanism>
  if (authenticationProvider) return ownMechanism(name, authenticationProvider, logger)
  if (name === 'AWS') return awsMechanism(sasl as AwsLogin)
  if (name === 'OAUTHBEARER') return oauthBearer(sasl as Extract<SASLOptions, { mechanism: 'oauthbearer' }>)
  const { username, password } = sasl as { username?: string; password?: string }
  if (/^(PLAIN|SCRAM-SHA-(256|512))$/.test(name) && (!username || !password)) {
    const prefix = name === 'PLAIN' ? 'SASL Plain' : loginPrefix(name)
    throw new KafkaJSSASLAuthenticationError(`${prefix}: Invalid username or password`)
  }
  return { ...sasl, mechanism: name } as SaslOptions
}

/** Converts an authentication failure to KafkaJS's error and message. Returns other errors unchanged. */
export function loginError(sasl: KafkaConfig['sasl'], error: unknown): unknown {
  if (!sasl || !(error instanceof KafkaError) || error.errorName !== 'SASL_AUTHENTICATION_FAILED') return error
  const { message } = error.cause instanceof KafkaError ? error.cause : error
  return new KafkaJSSASLAuthenticationError(`${loginPrefix(sasl.mechanism.toUpperCase())} failed: ${message}`)
}

function loginPrefix(mechanism: string): string {
  return `SASL ${mechanism.replace('SCRAM-SHA-', 'SCRAM SHA')} authentication`
}

function oauthBearer(sasl: Extract<SASLOptions, { mechanism: 'oauthbearer' }>): SaslOptions {
  const invalid = (problem: string) => new KafkaJSSASLAuthenticationError(`SASL OAUTHBEARER: ${problem}`)
  if (!sasl.oauthBearerProvider) throw invalid('Missing OAuth bearer token provider')
  const token = async () => {
    const provided = await sasl.oauthBearerProvider()
    if (typeof provided?.value !== 'string') throw invalid('Invalid OAuth bearer token')
    return provided
  }
  return { mechanism: 'OAUTHBEARER', token }
}

/**
 * Adapts a custom KafkaJS mechanism. Its messages carry a length prefix, which the core client adds and removes itself.
 */
function ownMechanism(name: string, provider: Mechanism['authenticationProvider'], logger: Logger): SaslMechanism {
  return {
    mechanism: name,
    async authenticate({ host, port, send }) {
      const saslAuthenticate = async <Result>({ request, response }: SaslAuthenticateArgs<Result>) => {
        const encoded = await request.encode()
        if (encoded.length < LENGTH_BYTES || encoded.readInt32BE(0) !== encoded.length - LENGTH_BYTES) {
          throw new KafkaJSNonRetriableError(
            `SASL ${name}: request.encode() must return a buffer that starts with the length of the rest, as an int32`,
          )
        }
        const answer = await send(encoded.subarray(LENGTH_BYTES))
        if (response === undefined) return undefined
        const framed = Buffer.alloc(LENGTH_BYTES + answer.length)
        framed.writeInt32BE(answer.length)
        framed.set(answer, LENGTH_BYTES)
        return response.parse(await response.decode(framed))
      }
      const ownLogger = logger.namespace(`SaslAuthenticator-${name}`)
      await provider({ host, port, logger: ownLogger, saslAuthenticate }).authenticate()
    },
  }
}

const LENGTH_BYTES = 4

type AwsLogin = Extract<SASLOptions, { mechanism: 'aws' }>

/** The AWS mechanism, which needs a broker plug-in. It sends the identity and keys separated by NUL bytes. */
function awsMechanism({ authorizationIdentity, accessKeyId, secretAccessKey, sessionToken = '' }: AwsLogin) {
  for (const [name, value] of Object.entries({ authorizationIdentity, accessKeyId, secretAccessKey })) {
    if (!value) throw new KafkaJSSASLAuthenticationError(`SASL AWS-IAM: Missing ${name}`)
  }
  const message = [authorizationIdentity, accessKeyId, secretAccessKey, sessionToken].join('\0')
  return { mechanism: 'AWS', authenticate: async ({ send }: SaslExchange) => void (await send(Buffer.from(message))) }
}
