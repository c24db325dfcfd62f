import { maskUrlPasswords } from '@ottla/platform'

/** The security settings are invalid. The message explains how to fix them. */
export class SecurityConfigError extends Error {
  override readonly name = 'SecurityConfigError'

  /** Masks URL passwords in the message, which often quotes the value of a setting. */
  constructor(message = '', options?: ErrorOptions) {
    super(maskUrlPasswords(message), options)
  }
}
