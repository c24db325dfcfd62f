import type { Random } from '@ottla/platform'
import type { DataEncryptionKey, KeyEncryptionKey } from '@ottla/serdes/schemas'
import { type KeyService, LocalKeyService, newKeyMaterial } from '@ottla/serdes/schemas'
import { RegistryError } from '../registry/registry-error.ts'
import type { TopicStore } from '../topic-store.ts'
import { createDek, type DekRequest, MaterialNeededError } from './key-changes.ts'
import type { KeyState } from './key-state.ts'

/** Key management services, keyed by `kmsType`. `local-kms` is always available. */
export type KeyServices = Readonly<Record<string, KeyService>>

/** Generates and decrypts DEKs for clients that have no access to the key management service. */
export class SharedKeys {
  readonly #services: KeyServices
  readonly #random: Random

  constructor(services: KeyServices, random: Random) {
    this.#services = { 'local-kms': new LocalKeyService(random), ...services }
    this.#random = random
  }

  async create(store: TopicStore<KeyState>, kekName: string, request: DekRequest): Promise<DataEncryptionKey> {
    try {
      return await store.change((state) => createDek(state, kekName, request))
    } catch (error) {
      if (!(error instanceof MaterialNeededError)) throw error
      const { kek, wanted, old } = error
      const plain = old === undefined ? newKeyMaterial(wanted.algorithm, this.#random) : await this.#open(kek, old)
      const material = (await this.#use(kek, (service) => service.encrypt(kek, plain))).toString('base64')
      // If another client created the same data encryption key in the meantime, `createDek` reports the conflict.
      return store.change((state) => createDek(state, kekName, { ...request, material }))
    }
  }

  /** Returns the decrypted DEK in base64 if its KEK is shared with the registry, and otherwise undefined. */
  async materialOf(kek: KeyEncryptionKey, dek: DataEncryptionKey): Promise<string | undefined> {
    return kek.shared ? (await this.#open(kek, dek)).toString('base64') : undefined
  }

  /** Rejects if the registry cannot use the KEK. */
  async test(kek: KeyEncryptionKey): Promise<void> {
    if (!kek.shared) {
      throw new RegistryError('invalidKey', 'Invalid key: "shared" is not set, so the registry may not use it')
    }
    await this.#use(kek, (service) => service.encrypt(kek, newKeyMaterial('AES256_GCM', this.#random)))
  }

  #open(kek: KeyEncryptionKey, { encryptedKeyMaterial }: DataEncryptionKey): Promise<Buffer> {
    return this.#use(kek, (service) => service.decrypt(kek, Buffer.from(encryptedKeyMaterial, 'base64')))
  }

  async #use(kek: KeyEncryptionKey, run: (service: KeyService) => Promise<Uint8Array>): Promise<Buffer> {
    const { name, kmsType } = kek
    const service = this.#services[kmsType]
    if (service === undefined) {
      const text = `Key '${name}' is in ${kmsType}, which this registry cannot access; make it unshared, so that clients access it directly`
      throw new RegistryError('keyNotGenerated', text)
    }
    try {
      return Buffer.from(await run(service))
    } catch (cause) {
      const text = `Key '${name}' of ${kmsType} could not be used: ${(cause as Error).message}`
      throw new RegistryError('keyNotGenerated', text, { cause })
    }
  }
}
