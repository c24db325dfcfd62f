import { maskUrlPasswords } from '@ottla/platform'

/** The security settings are invalid. The message explains how to fix them. */
export class SecurityConfigError extends Error {
  override readonly name = 'SecurityConfigError'

  /** The message often quotes a setting, which may be a URL with a password. */
  constructor(message = '', options?: ErrorOptions) {
    super(maskUrlPasswords(message), options)
  }
}
