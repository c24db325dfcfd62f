/** A key encryption key (KEK). It stays inside a key management service (KMS) and encrypts data encryption keys. */
export interface KeyEncryptionKey {
  readonly name: string
  readonly kmsType: string
  readonly kmsKeyId: string
  readonly kmsProps: Readonly<Record<string, string>>
  readonly doc?: string
  /** Whether the registry itself may use the key, for clients that have no access to the KMS. */
  readonly shared: boolean
  readonly isDeleted: boolean
  /** The timestamp of the key's record. Clients see it as `ts`. */
  readonly timestampMs?: number
}

/** A data encryption key (DEK) of a subject. The registry stores it only encrypted with its key encryption key. */
export interface DataEncryptionKey {
  readonly kekName: string
  readonly subject: string
  readonly algorithm: Algorithm
  readonly version: number
  readonly encryptedKeyMaterial: string
  readonly isDeleted: boolean
  readonly timestampMs?: number
}

/** The supported encryption algorithms, in Confluent's order. */
export const algorithms = ['AES128_GCM', 'AES256_GCM', 'AES256_SIV'] as const
/** The encryption algorithm of a data key. */
export type Algorithm = (typeof algorithms)[number]
