import { maskUrlPasswords } from '@ottla/platform'

/** Settings with which no connection can be secured; the message says what to give instead. */
export class SecurityConfigError extends Error {
  override readonly name = 'SecurityConfigError'

  /** The message often quotes a setting, which may be a URL with a password. */
  constructor(message = '', options?: ErrorOptions) {
    super(maskUrlPasswords(message), options)
  }
}
