import { bufferOf } from '@ottla/platform'
import { NodeRandom } from '@ottla/platform/node'
import type { Rule } from '../../data-contract.ts'
import { algorithms } from '../../keys/key.ts'
import { LocalKeyService } from '../../keys/key-service.ts'
import { type DataKey, DataKeys } from './data-keys.ts'
import { forFields } from './field-rule.ts'
import { parameterOf, RuleError, type RulePlace, type RuleRun } from './rule-context.ts'
import type { RuleDependencies } from './rule-options.ts'

const VERSION_BYTES = 5

/**
 * Creates the ENCRYPT rule, which encrypts tagged fields on write and decrypts them on read. Encrypted strings are
 * Base64.
 */
export function encryptFields(runtime: RuleDependencies): (rule: Rule, place: RulePlace) => RuleRun {
  return (rule, place) => {
    const crypt = new Crypt(runtime, rule, place)
    return crypt.whenKnown(
      forFields(rule, place, (value, { type, fullName }) => {
        if (type === 'BYTES') return crypt.run(value as Uint8Array)
        if (type !== 'STRING') {
          // Other types are never encrypted, so they are read unchanged.
          if (place.mode === 'READ') return value
          throw new RuleError(`${fullName} is of type ${type}; only strings and bytes can be encrypted`)
        }
        const text = value as string
        return place.mode === 'WRITE'
          ? crypt.run(Buffer.from(text)).toString('base64')
          : crypt.run(Buffer.from(text, 'base64')).toString()
      }),
    )
  }
}

/** Creates the ENCRYPT_PAYLOAD rule, which encrypts a whole serialized key or value. */
export function encryptPayload(runtime: RuleDependencies): (rule: Rule, place: RulePlace) => RuleRun {
  return (rule, place) => {
    const crypt = new Crypt(runtime, rule, place)
    return crypt.whenKnown((bytes) => crypt.run(bytes as Uint8Array))
  }
}

/**
 * Thrown when a field needs a data encryption key that is not cached. The key is then fetched, and the rule runs again
 * on the whole value.
 */
class KeyNeeded extends Error {
  readonly version: number | undefined

  constructor(version: number | undefined) {
    super('a key has to be fetched')
    this.version = version
  }
}

class Crypt {
  readonly #keys: DataKeys
  readonly #isWriting: boolean
  /** True if keys rotate. Each ciphertext is then prefixed with a zero byte and the four-byte key version. */
  readonly #hasVersions: boolean
  readonly #random = new NodeRandom()

  constructor({ registry, options }: RuleDependencies, rule: Rule, place: RulePlace) {
    const parameter = (name: string) => parameterOf(rule, place, `encrypt.${name}`)
    const [kekName, given = 'AES256_GCM'] = [parameter('kek.name'), parameter('dek.algorithm')]
    const algorithm = algorithms.find((one) => one === given)
    const expiryDays = Number(parameter('dek.expiry.days') ?? 0)
    if (!kekName) throw new RuleError('encrypt.kek.name is missing')
    if (algorithm === undefined)
      throw new RuleError(`encrypt.dek.algorithm is ${given}; expected one of ${algorithms.join(', ')}`)
    if (!(expiryDays >= 0)) throw new RuleError('encrypt.dek.expiry.days is not a number of days')
    this.#isWriting = place.mode === 'WRITE'
    this.#hasVersions = expiryDays > 0
    this.#keys = new DataKeys({
      registry,
      random: this.#random,
      clock: registry.clock,
      services: { 'local-kms': new LocalKeyService(this.#random, options.secret), ...options.keyServices },
      subject: place.subject,
      algorithm,
      kekName,
      kmsType: parameter('kms.type'),
      kmsKeyId: parameter('kms.key.id'),
      expiryDays,
    })
  }

  run(data: Uint8Array): Buffer {
    if (this.#isWriting) {
      const { cipher, version } = this.#known(undefined)
      const encrypted = cipher.encrypt(data, this.#random)
      if (!this.#hasVersions) return encrypted
      const prefix = Buffer.alloc(VERSION_BYTES)
      prefix.writeInt32BE(version, 1)
      return Buffer.concat([prefix, encrypted])
    }
    if (!this.#hasVersions) return this.#known(1).cipher.decrypt(data)
    if (data.length < VERSION_BYTES || data[0] !== 0)
      throw new RuleError('the data do not name the version of their key')
    const version = bufferOf(data).readInt32BE(1)
    return this.#known(version).cipher.decrypt(data.subarray(VERSION_BYTES))
  }

  /** Wraps a rule so that it fetches each missing key and runs again. */
  whenKnown(run: RuleRun): RuleRun {
    return async (value) => {
      for (;;) {
        try {
          return await run(value)
        } catch (error) {
          if (!(error instanceof KeyNeeded)) throw error
          await this.#keys.fetch(error.version)
        }
      }
    }
  }

  #known(version: number | undefined): DataKey {
    const key = this.#keys.known(version)
    if (key === undefined) throw new KeyNeeded(version)
    return key
  }
}
