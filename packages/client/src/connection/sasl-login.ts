import type { Random } from '@ottla/platform'
import { KafkaError } from '@ottla/protocol'
import { saslAuthenticateApi, saslHandshakeApi } from '@ottla/protocol/messages'
import type { SaslMechanism } from '@ottla/security'
import type { Connection, SendOptions } from './connection.ts'
import { ConnectionError } from './connection-error.ts'
import type { LoginSession } from './session.ts'

export interface LoginOptions {
  /** The timeout of each SASL request. Defaults to the connection's request timeout. */
  readonly timeoutMs?: number | undefined
  /** How long before expiry to renew a session. By default it is renewed after 85 to 95% of its lifetime. */
  readonly renewBeforeMs?: number | undefined
}

/**
 * Returns an `authenticate` function that runs the SASL handshake and then exchanges the mechanism's messages. An
 * expiring session (KIP-368) gets a renewal time with jitter, so that connections opened together do not always
 * reauthenticate together.
 */
export function saslLogin(
  mechanism: SaslMechanism,
  random: Random,
  { timeoutMs, renewBeforeMs }: LoginOptions = {},
): (connection: Connection) => Promise<LoginSession> {
  const sendOptions = timeoutMs === undefined ? {} : { timeoutMs }
  return async (connection) => {
    const { host, port } = connection
    await chooseMechanism(connection, mechanism.mechanism, sendOptions)
    let lifetimeMs = 0
    const send = async (message: Uint8Array) => {
      const response = await connection.send(saslAuthenticateApi, { authBytes: message }, sendOptions)
      const error = KafkaError.fromCode(response.errorCode, response.errorMessage ?? undefined)
      if (error !== undefined) throw error
      lifetimeMs = response.sessionLifetimeMs
      return response.authBytes
    }
    try {
      await mechanism.authenticate({ host, port, send })
    } catch (error) {
      throw authenticationError(mechanism, `${host}:${port}`, error)
    }
    if (lifetimeMs <= 0) return { renewAfterMs: undefined }
    if (renewBeforeMs !== undefined) return { renewAfterMs: Math.max(lifetimeMs - renewBeforeMs, 0) }
    return { renewAfterMs: lifetimeMs * (0.85 + 0.1 * random.float()) }
  }
}

async function chooseMechanism(connection: Connection, mechanism: string, options: SendOptions): Promise<void> {
  const where = `${connection.host}:${connection.port}`
  if (connection.versionsOf(saslHandshakeApi.key) === undefined) throw noLoginWanted(where)
  const { errorCode, mechanisms } = await connection.send(saslHandshakeApi, { mechanism }, options)
  const error = KafkaError.fromCode(errorCode)
  if (error === undefined) return
  if (error.errorName === 'ILLEGAL_SASL_STATE') throw noLoginWanted(where)
  if (error.errorName !== 'UNSUPPORTED_SASL_MECHANISM') throw error
  const offered = mechanisms.length === 0 ? 'none' : mechanisms.join(', ')
  throw new KafkaError(error.errorName, `${where} does not offer ${mechanism}; sasl.mechanism can be: ${offered}`)
}

function noLoginWanted(where: string): KafkaError {
  const text = `${where} does not use SASL: set security.protocol=PLAINTEXT, or SSL if it uses TLS`
  return new KafkaError('ILLEGAL_SASL_STATE', text)
}

/** Wraps an authentication failure with the broker's address, the mechanism and advice for the user. */
function authenticationError({ mechanism, advice }: SaslMechanism, where: string, error: unknown): Error {
  if (error instanceof ConnectionError) return error
  const { message } = error as Error
  if (!(error instanceof KafkaError)) {
    return new ConnectionError('login', `cannot log in to ${where} by ${mechanism}: ${message}`, { cause: error })
  }
  const hint = advice === undefined ? '' : `; ${advice}`
  const text = `${where} rejected the login with ${mechanism}: ${message.replace(/\.$/, '')}${hint}`
  return new KafkaError(error.errorName, text, { cause: error })
}
