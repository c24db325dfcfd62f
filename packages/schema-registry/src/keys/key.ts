import { type Algorithm, algorithms } from '@ottla/serdes/schemas'
import { RegistryError } from '../registry/registry-error.ts'

/** Identifies a data encryption key, without its version. */
export interface KeyPlace {
  readonly kekName: string
  readonly subject: string
  readonly algorithm: Algorithm
}

export function parseAlgorithm(given: unknown): Algorithm {
  if (given === undefined || given === null) return 'AES256_GCM'
  const algorithm = algorithms.find((one) => one === given)
  if (algorithm !== undefined) return algorithm
  throw new RegistryError('invalidKey', `${JSON.stringify(given)} is not an algorithm; use ${algorithms.join(', ')}`)
}

const NAME_LENGTH_MAX = 64

export function checkKekName(given: unknown): string {
  if (typeof given === 'string' && given.length <= NAME_LENGTH_MAX && /^[\p{L}_][\p{L}\p{Nd}_-]*$/u.test(given)) {
    return given
  }
  const text = `${JSON.stringify(given)} is not a valid "name" of a key; use letters, digits, _ and -, at most ${NAME_LENGTH_MAX}`
  throw new RegistryError('invalidKey', text)
}

export function checkKeySubject(given: unknown): string {
  if (typeof given === 'string' && given !== '' && !/\p{Cc}/u.test(given)) return given
  throw new RegistryError('invalidKey', `${JSON.stringify(given)} is not a valid "subject" of a key`)
}
