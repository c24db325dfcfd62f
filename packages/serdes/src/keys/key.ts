/** A key encryption key (KEK). It stays inside a key management service (KMS) and encrypts data encryption keys. */
export interface KeyEncryptionKey {
  /** The name of the key in the registry. */
  readonly name: string
  /** The kind of key management service, such as `aws-kms`. */
  readonly kmsType: string
  /** The id of the key in that service. */
  readonly kmsKeyId: string
  /** Further settings for that service. */
  readonly kmsProps: Readonly<Record<string, string>>
  /** A description of the key. */
  readonly doc?: string
  /** Whether the registry itself may use the key, for clients that have no access to the KMS. */
  readonly shared: boolean
  /** Whether the key has been soft-deleted in the registry. */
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
