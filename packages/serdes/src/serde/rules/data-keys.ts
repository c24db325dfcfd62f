import type { Clock, Random } from '@ottla/platform'
import { TransientError } from '@ottla/platform'
import type { Algorithm, KeyEncryptionKey } from '../../keys/key.ts'
import { newKeyMaterial } from '../../keys/key-material.ts'
import type { KeyService } from '../../keys/key-service.ts'
import { Lookups } from '../lookups.ts'
import { type RegistryClient, RegistryClientError } from '../registry-client.ts'
import { DataCipher } from './cipher.ts'
import { RuleError } from './rule-context.ts'

export interface DataKeysOptions {
  readonly registry: RegistryClient
  readonly random: Random
  readonly clock: Clock
  readonly services: Readonly<Record<string, KeyService>>
  readonly subject: string
  readonly algorithm: Algorithm
  readonly kekName: string
  /** The KMS of the key encryption key. Needed only if the registry does not know that key yet. */
  readonly kmsType: string | undefined
  readonly kmsKeyId: string | undefined
  /** How long a data key is used for encryption before it is rotated. 0 means never. */
  readonly expiryDays: number
}

export interface DataKey {
  readonly version: number
  readonly cipher: DataCipher
}

/** A data encryption key as the registry returns it. */
interface Dek {
  readonly version?: number
  readonly encryptedKeyMaterial?: string
  readonly keyMaterial?: string
  readonly ts?: number
}

type Kek = Pick<KeyEncryptionKey, 'name' | 'kmsType' | 'kmsKeyId' | 'shared'> & {
  readonly kmsProps?: KeyEncryptionKey['kmsProps']
}

const VERSIONS_MAX = 1000
const DAY_MS = 24 * 60 * 60 * 1000
/** How often writers check for a newer data key. */
const NEWEST_TTL_MS = 60_000
const LATEST = -1

/**
 * Fetches and creates the data encryption keys of a subject. The registry stores them encrypted with a key encryption
 * key.
 */
export class DataKeys {
  readonly #options: DataKeysOptions
  readonly #written: Lookups<'newest', DataKey>
  readonly #read: Lookups<number, DataKey>

  constructor(options: DataKeysOptions) {
    const { clock, registry, expiryDays } = options
    const common = { clock, failureTtlMs: registry.failureTtlMs, countMax: VERSIONS_MAX }
    this.#options = options
    this.#read = new Lookups(common)
    this.#written = new Lookups({ ...common, ...(expiryDays > 0 && { ttlMs: NEWEST_TTL_MS }) })
  }

  /** Returns the cached key of a version, or the current key for writing if `version` is undefined. */
  known(version: number | undefined): DataKey | undefined {
    return version === undefined ? this.#written.known('newest') : this.#read.known(version)
  }

  fetch(version: number | undefined): Promise<DataKey> {
    if (version !== undefined) return this.#read.find(version, () => this.#fetchToRead(version))
    return this.#written.find('newest', () => this.#fetchToWrite())
  }

  async #fetchToRead(version: number): Promise<DataKey> {
    const { kekName, subject } = this.#options
    const [kek, dek] = [await this.#findKek(), await this.#findDek(version, true)]
    if (kek !== undefined && dek !== undefined) return this.#open(kek, dek)
    throw new RuleError(`the registry has no key ${kekName} for ${subject}`)
  }

  async #fetchToWrite(): Promise<DataKey> {
    const { clock, expiryDays } = this.#options
    const kek = (await this.#findKek()) ?? (await this.#createKek())
    const dek = await this.#findDek(expiryDays > 0 ? LATEST : 1, false)
    if (dek === undefined) return this.#open(kek, await this.#createDek(kek, 1))
    const isExpired = expiryDays > 0 && clock.now() - (dek.ts ?? 0) >= expiryDays * DAY_MS
    if (!isExpired) return this.#open(kek, dek)
    return this.#open(kek, await this.#createDek(kek, (dek.version ?? 1) + 1))
  }

  async #createKek(): Promise<Kek> {
    const { registry, kekName: name, kmsType, kmsKeyId } = this.#options
    if (kmsType === undefined || kmsKeyId === undefined) {
      throw new RuleError(
        `the registry has no key ${name}, and the rule has no encrypt.kms.type and encrypt.kms.key.id`,
      )
    }
    return createOrFind(
      () => registry.request<Kek>('POST', '/dek-registry/v1/keks', { name, kmsType, kmsKeyId, shared: false }),
      () => this.#findKek(),
    )
  }

  async #createDek(kek: Kek, version: number): Promise<Dek> {
    const { registry, random, subject, algorithm } = this.#options
    const material = kek.shared
      ? undefined
      : await this.#use(kek, (service, key) => service.encrypt(key, newKeyMaterial(algorithm, random)))
    const encryptedKeyMaterial = material && Buffer.from(material).toString('base64')
    const body = { subject, version, algorithm, ...(encryptedKeyMaterial !== undefined && { encryptedKeyMaterial }) }
    const path = `/dek-registry/v1/keks/${encodeURIComponent(kek.name)}/deks`
    return createOrFind(
      () => registry.request<Dek>('POST', path, body),
      () => this.#findDek(version, false),
    )
  }

  #findKek(): Promise<Kek | undefined> {
    const { registry, kekName } = this.#options
    return found(registry.request<Kek>('GET', `/dek-registry/v1/keks/${encodeURIComponent(kekName)}`))
  }

  #findDek(version: number, deleted: boolean): Promise<Dek | undefined> {
    const { registry, kekName, subject, algorithm } = this.#options
    const place = `${encodeURIComponent(kekName)}/deks/${encodeURIComponent(subject)}/versions/${version}`
    const path = `/dek-registry/v1/keks/${place}?algorithm=${algorithm}&deleted=${deleted}`
    return found(registry.request<Dek>('GET', path))
  }

  async #open(kek: Kek, { version = 1, keyMaterial, encryptedKeyMaterial = '' }: Dek): Promise<DataKey> {
    const encrypted = Buffer.from(encryptedKeyMaterial, 'base64')
    const material =
      keyMaterial === undefined
        ? await this.#use(kek, (service, key) => service.decrypt(key, encrypted))
        : Buffer.from(keyMaterial, 'base64')
    return { version, cipher: await DataCipher.create(this.#options.algorithm, material) }
  }

  /** Calls the KMS, falling back to alternate key ids, such as replicas in other regions. */
  async #use(kek: Kek, run: (service: KeyService, key: KeyEncryptionKey) => Promise<Uint8Array>): Promise<Uint8Array> {
    const { kmsType, kmsKeyId, kmsProps = {} } = kek
    const service = this.#options.services[kmsType]
    if (service === undefined)
      throw new RuleError(`key ${kek.name} is in ${kmsType}; configure that service with rules: { keyServices }`)
    const others = kmsProps['encrypt.alternate.kms.key.ids']?.split(',').map((id) => id.trim()) ?? []
    let failure: unknown
    for (const id of [kmsKeyId, ...others]) {
      try {
        return await run(service, { ...kek, kmsProps, kmsKeyId: id, isDeleted: false })
      } catch (error) {
        failure ??= isOutage(error) ? new TransientError((error as Error).message, { cause: error }) : error
      }
    }
    throw new RuleError(`key ${kek.name} of ${kmsType} cannot be used: ${(failure as Error).message}`, {
      cause: failure,
    })
  }
}

async function found<T>(asked: Promise<T>): Promise<T | undefined> {
  try {
    return await asked
  } catch (error) {
    if (error instanceof RegistryClientError && error.status === 404 && !error.isTransient) return undefined
    throw error
  }
}

/** Creates a key, or fetches it if another client has created it first, so that all use the same one. */
async function createOrFind<T>(create: () => Promise<T>, find: () => Promise<T | undefined>): Promise<T> {
  try {
    return await create()
  } catch (error) {
    const existing = error instanceof RegistryClientError && error.status === 409 ? await find() : undefined
    if (existing === undefined) throw error
    return existing
  }
}

/** gRPC's DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, INTERNAL and UNAVAILABLE. */
const grpcOutages: readonly unknown[] = [4, 8, 13, 14]

/** Whether a key service is down or throttling. The SDKs of AWS, Azure and Google each report that in their own way. */
function isOutage(error: unknown): boolean {
  const { name, code, statusCode, $metadata } = Object(error) as {
    name?: string
    code?: unknown
    statusCode?: number
    $metadata?: { httpStatusCode?: number }
  }
  const status = statusCode ?? $metadata?.httpStatusCode ?? 0
  if (status === 429 || status >= 500) return true
  return name === 'ForwardingError' || name === 'ThrottlingException' || grpcOutages.includes(code)
}
